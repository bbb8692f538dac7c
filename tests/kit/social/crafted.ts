/** Lets a simulated node send and ask for things that its own features would not. */
import type { MessageKind } from '../../../node-core/network/delivery/index.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { codeOf } from '../error-code.ts'
import { nodeOf } from '../nodes/prepared-world.ts'

export const recordsOf = (machine: Machine) => nodeOf(machine).context.records(machine.did)

/** Skips the sender's outbox and send gate. Returns the recipient's error code, or 'none'. */
export const sendDirectly = <Body>(from: Machine, { did }: Machine, kind: MessageKind<Body>, body: Body) =>
  codeOf(nodeOf(from).delivery.repair.sendNow(from.did, did, kind, body))
