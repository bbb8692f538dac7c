/** Appends to this device's event chain while offline. */
import { VivimError } from '../../node-core/contract/errors.ts'
import { grantIntent, type Intent, type Signer, signNext } from './chain.ts'
import type { Outbox } from './outbox.ts'

export interface AppendDeps {
  readonly outbox: Outbox
  readonly signer: Signer
  /** Milliseconds by this browser's clock. */
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
}

/**
 * Signs changes and queues them in the outbox. The caller must hold the sync lock.
 * Errors: `unavailable` before this key's first sync, since the chain head is unknown; `storage-full`.
 */
export async function append({ outbox, signer, now, random }: AppendDeps, intents: readonly Intent[]): Promise<void> {
  let currentState = await outbox.currentState()
  if (currentState.by !== signer.did) throw new VivimError('unavailable')
  for (const intent of currentState.own ? intents : [grantIntent(signer), ...intents]) {
    const made = await signNext(signer, currentState, intent, now(), random)
    currentState = made.currentState
    await outbox.add(made.event, currentState).catch((cause: unknown) => {
      throw new VivimError('storage-full', undefined, { cause })
    })
  }
}
