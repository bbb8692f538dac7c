/** The path of the local socket of a machine's node. */
import { join } from 'node:path'
import { localAddress } from '../../../node-core/http/listeners/local.ts'
import type { Machine } from './machine.ts'

export const socketOf = (machine: Machine): string =>
  localAddress({ dataDirectory: machine.data, shortDirectory: join(machine.folder, 'run'), platform: process.platform })
