import type { Background } from '../../adapters/storage-sqlite/holder.ts'
import { migrations } from '../migrations.ts'
import { spawnWriter, type WaitingWriter } from './spawn.ts'

/** Lets the writer thread of a local store load its code while the caller loads its own, or waits for the keys. */
export const preloadWriter = (dataDirectory: string, background: Background | undefined): WaitingWriter =>
  spawnWriter({ dataDirectory, shared: undefined, background, migrations })
