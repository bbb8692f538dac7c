/** The node's side of the key protocol between the app and the node. */
import { type DelegatedKeychain, type KeychainHolder, openDelegatedKeychain } from '../../adapters/keychain-handed/keychain.ts'
import type { FromNode, ToNode } from '../../contract/desktop/desktop.ts'
import type { KeychainAnswer, KeychainRequest, KeysAnswer, KeysTask, StartKeys } from '../../contract/desktop/desktop-keys.ts'
import { errorOf, toProblem, VivimError } from '../../contract/errors.ts'

export interface AppKeys {
  /** Opens the OS keychain through the app. Rethrows the app's errors. */
  open(): Promise<DelegatedKeychain>
  /** Handles a key message. Returns false for any other message. */
  onMessage(message: ToNode): boolean
  /** Registers the handler for key tasks from the app. */
  serve(run: RunTask): void
}
type RunTask = (task: KeysTask) => Promise<KeysAnswer>

/** @param held secrets passed at startup; this takes ownership of the buffers */
export function createAppKeys(post: (message: FromNode) => void, held: () => StartKeys['held']): AppKeys {
  let asks = 0
  const waiting = new Map<number, (answer: KeychainAnswer) => void>()
  let run: RunTask | undefined

  const ask = async (question: KeychainRequest): Promise<KeychainAnswer> => {
    const number = asks++
    const { promise, resolve } = Promise.withResolvers<KeychainAnswer>()
    waiting.set(number, resolve)
    post({ type: 'keychain', ask: number, question })
    // No timeout is needed: this process exits if the app does.
    const answer = await promise
    if (answer.failed) throw errorOf(answer.failed)
    return answer
  }
  const holder: KeychainHolder = {
    open: async () => (await ask({ do: 'open' })).name ?? 'keychain',
    get: async (entry) => (await ask({ do: 'get', entry })).secret,
    set: async (entry, secret) => void (await ask({ do: 'set', entry, secret })),
    delete: async (entry) => void (await ask({ do: 'delete', entry })),
  }
  const answerTask = async (number: number, task: KeysTask) => {
    const answer = await work(run, task).catch((error: unknown): KeysAnswer => {
      const { code, title, detail } = toProblem(error)
      return { failed: { code, text: detail ?? title } }
    })
    post({ type: 'keys-answer', ask: number, ...answer })
    answer.phrase?.fill(0)
  }

  return {
    open: () => openDelegatedKeychain({ holder, held: new Map(held().map(({ entry, secret }) => [entry, secret])) }),
    onMessage(message) {
      if (message.type === 'keychain-answer') {
        waiting.get(message.ask)?.(message)
        waiting.delete(message.ask)
        return true
      }
      if (message.type !== 'keys') return false
      void answerTask(message.ask, message.task)
      return true
    },
    serve(next) {
      run = next
    },
  }
}

async function work(run: RunTask | undefined, task: KeysTask): Promise<KeysAnswer> {
  if (!run) throw new VivimError('unavailable')
  return await run(task)
}
