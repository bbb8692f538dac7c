/** The contacts' nodes of `idle-contacts`. */
import { once } from 'node:events'
import { reuseKeyAgreements } from '../../network/simulator/reuse-key-agreements.ts'
import { joinNetwork } from './idle-network.ts'

reuseKeyAgreements()
await using _network = joinNetwork(process, false)
process.send?.('ready')
await once(process, 'disconnect')
