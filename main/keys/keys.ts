/**
 * Supplies the node's keys at each start: secrets from the OS keychain, passed in memory, or the user's passphrase. The app
 * retains only the passphrase, until a full lock or exit.
 */
import { timingSafeEqual } from 'node:crypto'
import type { FromNode, Start, ToNode } from '../../node-core/contract/desktop/desktop.ts'
import type { KeyLocation, KeysAnswer, KeysTask } from '../../node-core/contract/desktop/desktop-keys.ts'
import type { KeyStorageInfo } from '../../node-core/contract/desktop/shell-keys.ts'
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import type { KeychainProxy } from './keychain-proxy.ts'

export interface Keys {
  /** Collects the secrets for one start, so none need to be cached. Never rejects. */
  gather(): Promise<Pick<Start, 'keys'>>
  /** Handles a node message. `answer` replies to the process that sent it. */
  onMessage(message: FromNode, answer: (message: ToNode) => void): void
  readonly recovering: boolean
  readonly about: KeyStorageInfo | undefined
  /** Whether a user-entered passphrase protects the keys. Also valid while the node is starting. */
  readonly typed: boolean
  /** Sets the key file passphrase for the next start. */
  give(passphrase: string): void
  /** Makes the next start generate and store a passphrase for a new store. */
  generate(): void
  /** Makes the next start recover the keys from the phrase. Needs a passphrase if there is no OS keychain. */
  recover(phrase: string, passphrase: string | undefined): void
  /** Makes the next start replace the library, using a recovery phrase and an optional backup. */
  restore(phrase: string, backup: string | undefined, merge?: boolean): void
  /** Runs a key operation on the node and rethrows its errors. Error: `unavailable` if it is not running. */
  task(task: KeysTask): Promise<KeysAnswer>
  /** Verifies the passphrase, against the retained copy if the node is not running. Error: `keychain-wrong-passphrase`. */
  check(text: string): Promise<void>
  /** Fails all pending tasks after the node has stopped. */
  ended(): void
  /** Zeroes the retained secrets. */
  forget(): void
}

export interface KeysDeps {
  readonly proxy: KeychainProxy
  /** Sends a message to the running node. */
  readonly say: (message: { type: 'keys'; ask: number; task: KeysTask }) => void
  /** True while the windows are locked. The session of a restarted node is then ended immediately. */
  readonly windowsLocked: () => boolean
  /** Called when the UI state may have changed. */
  readonly changed: () => void
}

export function createKeys({ proxy, say, windowsLocked, changed }: KeysDeps): Keys {
  let place: KeyLocation | undefined
  /** The backend last reported by the node. */
  let backend: KeyLocation['backend'] | undefined
  let passphrase: Buffer | undefined
  let phrase: Buffer | undefined
  let restore: { phrase: Buffer; backup?: string; merge?: boolean } | undefined
  let generate = false
  let recovering = false
  /** Secrets sent at startup, zeroed once the port has copied them. */
  let handedOut: Uint8Array[] = []
  const wipe = () => {
    for (const bytes of handedOut) bytes.fill(0)
    handedOut = []
  }
  let asks = 0
  const tasks = new Map<number, (answer: KeysAnswer) => void>()

  const keep = (text: string | undefined) => {
    passphrase?.fill(0)
    passphrase = text === undefined ? undefined : bytesOf(text)
  }
  const endTasks = (text: string) => {
    for (const settle of [...tasks.values()]) settle({ failed: { code: 'unavailable', text } })
  }

  const isTyped = () => passphrase !== undefined && backend !== 'os'
  const task: Keys['task'] = async (task) => {
    try {
      if (!place) throw new VivimError('unavailable')
      const ask = asks++
      const answer = await new Promise<KeysAnswer>((resolve) => {
        tasks.set(ask, resolve)
        say({ type: 'keys', ask, task })
      }).finally(() => tasks.delete(ask))
      if (answer.failed) throw errorOf(answer.failed)
      if (task.do === 'change-passphrase' || task.do === 'move-to-passphrase') keep(new TextDecoder().decode(task.next))
      if (task.do === 'move-to-keychain') keep(undefined)
      return answer
    } finally {
      for (const bytes of Object.values(task)) if (bytes instanceof Uint8Array) bytes.fill(0)
    }
  }

  return {
    get recovering() {
      return recovering
    },
    get about() {
      return place && { place: place.backend, name: place.name, typed: isTyped() }
    },
    get typed() {
      return isTyped()
    },
    async gather() {
      wipe()
      place = undefined
      endTasks('The node was restarted.')
      const held = await proxy.held()
      const once = { ...(phrase && { phrase }), ...(restore && { restore }), ...(generate && { generate }) }
      recovering = phrase !== undefined
      phrase = undefined
      restore = undefined
      generate = false
      const own = passphrase && Uint8Array.from(passphrase)
      handedOut = [...held.map(({ secret }) => secret), once.phrase, once.restore?.phrase, own].filter((one) => one !== undefined)
      return { keys: { held, ...once, ...(own && { passphrase: own }) } }
    },
    onMessage(message, post) {
      wipe()
      switch (message.type) {
        case 'keychain':
          void proxy.answer(message.question).then((answer) => {
            post({ type: 'keychain-answer', ask: message.ask, ...answer })
            answer.secret?.fill(0)
          })
          return
        case 'keys-answer':
          return tasks.get(message.ask)?.(message)
        case 'keys-place':
          place = message.place
          backend = place.backend
          return changed()
        case 'session':
          if (windowsLocked()) post({ type: 'lock' })
          return
        case 'failed':
          if (message.code === 'keychain-wrong-passphrase') keep(undefined)
          return
        default:
          return
      }
    },
    give(text) {
      keep(text)
      backend = undefined
    },
    generate() {
      generate = true
    },
    recover(words, next) {
      phrase?.fill(0)
      phrase = bytesOf(words)
      if (next === undefined) return
      keep(next)
      backend = undefined
    },
    restore(words, backup, merge) {
      restore?.phrase.fill(0)
      restore = { phrase: bytesOf(words), ...(backup !== undefined && { backup }), ...(merge && { merge }) }
    },
    task,
    async check(text) {
      if (place) return void (await task({ do: 'check', passphrase: bytesOf(text) }))
      if (!passphrase) throw new VivimError('unavailable')
      const given = bytesOf(text)
      const same = given.length === passphrase.length && timingSafeEqual(given, passphrase)
      given.fill(0)
      if (!same) throw new VivimError('keychain-wrong-passphrase')
    },
    ended() {
      place = undefined
      endTasks('The node has stopped.')
    },
    forget() {
      keep(undefined)
      phrase?.fill(0)
      restore?.phrase.fill(0)
      phrase = restore = undefined
      place = undefined
    },
  }
}

/** Encodes text into a buffer that can be zeroed. The original string stays in memory until garbage collection. */
export const bytesOf = (text: string): Buffer => Buffer.from(text, 'utf8')
