/**
 * Supervises the node process: starts it, restarts it after a crash, gives up after repeated crashes and stops it. The
 * process, timer and clock are injected for testing.
 */

import { type FromNode, fromNode, type Start, type ToNode } from '../../node-core/contract/desktop/desktop.ts'
import { type ErrorCode, errorOf, VivimError } from '../../node-core/contract/errors.ts'
import type { Crash, NodeAddress, NodeState } from './node-state.ts'
import { createRestartPolicy } from './restarts.ts'
import { createTail } from './tail.ts'

/** A handle to the node's process. */
export interface Child {
  post(message: ToNode): void
  onMessage(listener: (message: unknown) => void): void
  /** Subscribes to stderr chunks. */
  onErrors(listener: (text: string) => void): void
  onExit(listener: (code: number) => void): void
  kill(): void
}

/** Calls `work` after `milliseconds`. Returns a cancel function. */
export type ScheduleTimeout = (milliseconds: number, work: () => void) => () => void

export interface NodeProcess {
  /** Resolves with the address once the node is ready. Throws `VivimError` if it cannot start. */
  address(signal: AbortSignal): Promise<NodeAddress>
  /** Reports a rejected token. `address` then waits for a new one. */
  refused(token: string): void
  readonly state: NodeState
  /** Subscribes to state changes and returns an unsubscribe function. */
  on(listener: (state: NodeState) => void): () => void
  /** Subscribes to node messages and returns an unsubscribe function. */
  onMessage(listener: (message: FromNode) => void): () => void
  /** Sends a message if the node is running. */
  post(message: ToNode): void
  /** Starts the node now if it is not running, skipping any backoff. */
  start(): void
  /** Restarts the node gracefully. Calls to `address` wait until it is ready. */
  restart(): Promise<void>
  /**
   * Stops the node gracefully, or kills it after twenty seconds. With `mayFinish`, a node that reports `still-sending` gets the
   * time that it needs, until a call without that option.
   */
  stop(options?: { mayFinish: boolean }): Promise<void>
}
export interface NodeProcessDeps {
  fork(): Child
  /** Returns the options for each start. A rejection becomes the startup error. */
  options(): Promise<Omit<Start, 'type'>>
  later: ScheduleTimeout
  now(): number
  /** Receives every node message. `answer` replies to the process that sent it. */
  onMessage(message: FromNode, answer: (message: ToNode) => void): void
  /** Called on each unexpected exit. */
  onCrash(crash: Crash): void
}

/** The node first spends up to eight seconds on sending the messages that wait. */
const stopTimeoutMs = 20_000
/** Errors that need user action. Automatic retries would prompt the user repeatedly. */
const needsUserAction: readonly ErrorCode[] = ['keychain-unavailable']
const shouldRetry = ({ code, retryable }: VivimError): boolean => retryable && !needsUserAction.includes(code)

export function superviseNode({ fork, options, onMessage: overhear, later, now, onCrash }: NodeProcessDeps): NodeProcess {
  let child: Child | undefined
  let origin: string | undefined
  let address: NodeAddress | undefined
  let failure: VivimError | undefined
  let askedAgain = false
  /** The latest background-work policy, sent to each new process before it starts. */
  let workPolicy: ToNode | undefined
  let cancelRestart: (() => void) | undefined
  let stopping: Promise<void> | undefined
  /** Pending while a requested shutdown is in progress. */
  let closing: Promise<void> | undefined
  let ended: (() => void) | undefined
  /** Whether the last request to stop lets the node finish sending. */
  let mayFinish = false
  let cancelKill: (() => void) | undefined
  let current: NodeState = { state: 'starting' }
  const restarts = createRestartPolicy()
  const listeners = new Set<(state: NodeState) => void>()
  const subscribers = new Set<(message: FromNode) => void>()
  const become = (next: NodeState) => {
    current = next
    for (const listener of [...listeners]) listener(next)
  }
  const fail = (error: VivimError) => {
    failure = error
    become({ state: 'failed', error, again: shouldRetry(error) })
  }

  const onMessage = (message: FromNode) => {
    if (message.type === 'ready') origin = message.origin
    else if (message.type === 'failed') fail(errorOf(message))
    else if (message.type === 'replaced') void restart()
    else if (message.type === 'still-sending' && mayFinish) cancelKill?.()
    else if (message.type === 'locked') address = undefined
    else if (message.type === 'session' && origin !== undefined) {
      const wasThere = address !== undefined
      address = { origin, token: message.token }
      failure = undefined
      restarts.ready()
      if (!wasThere || current.state !== 'ready') become({ state: 'ready' })
    }
    for (const subscriber of [...subscribers]) subscriber(message)
  }

  const again = (pause: number) => {
    cancelRestart = later(pause, begin)
  }
  const onEnd = (crash: Omit<Crash, 'at'>) => {
    child = origin = address = undefined
    if (closing) return ended?.()
    if (failure && askedAgain) {
      restarts.forget()
      begin()
      return become({ state: 'starting' })
    }
    if (failure) {
      if (shouldRetry(failure)) again(restarts.failed())
      return
    }
    const at = now()
    onCrash({ at, ...crash })
    const pause = restarts.ended(at)
    if (pause === undefined) return become({ state: 'given-up', ends: restarts.ends })
    again(pause)
    become({ state: 'starting' })
  }

  function askToStop(last: Child, isPatient: boolean): void {
    mayFinish = isPatient
    cancelKill?.()
    cancelKill = later(stopTimeoutMs, () => last.kill())
    last.post({ type: 'stop', ...(isPatient && { mayFinish: true }) })
  }

  /** Stops the running node and cancels any scheduled restart. */
  const close = async (isPatient = false): Promise<void> => {
    cancelRestart?.()
    const last = child
    if (!last) return
    closing ??= (async () => {
      const end = new Promise<void>((resolve) => {
        ended = resolve
      })
      askToStop(last, isPatient)
      await end
      cancelKill?.()
      mayFinish = false
      closing = undefined
    })()
    await closing
  }

  function begin(): void {
    cancelRestart = failure = undefined
    askedAgain = false
    const started = fork()
    const began = now()
    const words = createTail()
    child = started
    started.onErrors(words.add)
    started.onMessage((raw) => {
      const message = fromNode.safeParse(raw)
      if (!message.success || child !== started) return
      onMessage(message.data)
      overhear(message.data, (answer) => started.post(answer))
    })
    started.onExit((code) => {
      if (child === started) onEnd({ code, ready: address !== undefined, ran: now() - began, words: words.text })
    })
    options().then(
      (given) => {
        if (child !== started || stopping) return
        if (workPolicy) started.post(workPolicy)
        started.post({ type: 'start', ...given })
      },
      (error: unknown) => {
        if (child !== started || stopping) return
        fail(error instanceof VivimError ? error : new VivimError('internal', undefined, { cause: error }))
        started.kill()
      },
    )
  }

  async function restart(): Promise<void> {
    if (stopping) return
    // Ignore any further session tokens from the old process.
    origin = address = undefined
    become({ state: 'starting' })
    await close()
    // The app is quitting, or a concurrent call already restarted the node.
    if (stopping || child) return
    restarts.forget()
    begin()
  }

  begin()
  return {
    async address(signal) {
      for (;;) {
        if (stopping) throw new VivimError('unavailable', 'The app is closing.')
        if (address) return address
        if (failure) throw failure
        if (current.state === 'given-up')
          throw new VivimError('unavailable', 'The node crashed repeatedly and was not restarted.')
        await next(signal, listeners)
      }
    },
    refused(token) {
      // Ignore a token that has already been replaced.
      if (address?.token !== token) return
      address = undefined
      child?.post({ type: 'refused' })
    },
    get state() {
      return current
    },
    on(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    onMessage(listener) {
      subscribers.add(listener)
      return () => void subscribers.delete(listener)
    },
    post(message) {
      // Stop using the session immediately, before the node has ended it.
      if (message.type === 'lock') address = undefined
      if (message.type === 'work-policy') workPolicy = message
      child?.post(message)
    },
    start() {
      if (child && !stopping) {
        // A node that failed to start is about to exit. Start the next one then.
        askedAgain = failure !== undefined
        return
      }
      const go = () => {
        stopping = undefined
        cancelRestart?.()
        restarts.forget()
        if (child) return
        begin()
        become({ state: 'starting' })
      }
      if (stopping) void stopping.then(go)
      else go()
    },
    restart,
    stop(options) {
      if (child && mayFinish && !options?.mayFinish) askToStop(child, false)
      stopping ??= (async () => {
        await close(options?.mayFinish)
        become({ state: 'stopped' })
      })()
      for (const listener of [...listeners]) listener(current)
      return stopping
    },
  }
}

/** Resolves at the next change of the state. Error: `cancelled`. */
const next = (signal: AbortSignal, listeners: Set<(state: NodeState) => void>): Promise<void> =>
  new Promise((resolve, reject) => {
    const done = (settle: () => void) => {
      listeners.delete(wake)
      signal.removeEventListener('abort', abort)
      settle()
    }
    const wake = () => done(resolve)
    const abort = () => done(() => reject(new VivimError('cancelled')))
    if (signal.aborted) return abort()
    listeners.add(wake)
    signal.addEventListener('abort', abort)
  })
