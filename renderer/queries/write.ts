/** The one way in which the window changes something. docs/reference/extending.md describes its rules. */
import { use, useEffect, useRef, useState } from 'react'
import { flushSync } from 'react-dom'
import type { z } from 'zod'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { useText } from '../app/language/language.tsx'
import type { Call } from '../client.ts'
import { ErrorSubject, errorText, isShown, type Subject } from '../components/errors.ts'
import { type Toast, useToast } from '../components/overlays/toasts.tsx'
import { isUnsent } from '../offline/social/unsent.ts'
import { inTurn, isSame, type KeyedCall, markWriting, WritesContext, withKeys } from './writes.ts'

export interface WriteOptions<Input, Answer> {
  /** Shows the change before the answer. The function that it returns undoes that after a failure. */
  optimistic?: ((input: Input) => (() => void) | undefined) | undefined
  /** Runs at the answer, even if the user has left. For caches and drafts. */
  answered?: ((answer: Answer, input: Input) => unknown) | undefined
  /** The toast that confirms the answer, even if the user has left. */
  confirm?: ((answer: Answer, input: Input) => string | Toast | undefined | false) | undefined
  /** Runs once the screen shows the change, unless the user has left. For closing, navigating and the clipboard. */
  done?: ((answer: Answer, input: Input) => unknown) | undefined
  /** Replaces the words which say that a phone's write waits for its computer. */
  waiting?: string | undefined
  /** Runs after a failure. The error is shown in any case. */
  failed?: ((error: unknown, input: Input) => unknown) | undefined
  /** The subject of the write, for the words of an error's toast. By default, the surrounding `ErrorSubject`. */
  about?: Subject | undefined
  /** Writes with the same queue are sent in order. Each hook is a queue of its own by default. */
  queue?: string | undefined
  /** False if the answer is all that the screen needs, or if nothing is changed. */
  reload?: boolean | undefined
  /** For a write that the user did not ask for, such as a read mark. It waits for no reload, and has no state or error to show. */
  background?: boolean | undefined
}

interface WriteState<Input, Answer> {
  /** The inputs of the writes that are not done, oldest first. */
  readonly inputs: readonly Input[]
  /** The last write's error. Pass it to `ErrorNotice`, or else it becomes a toast. */
  readonly error: unknown
  /** The last write's answer, once that write is done. */
  readonly answer: Answer | undefined
  readonly isDone: boolean
}

export interface Write<Input, Answer> extends Omit<WriteState<Input, Answer>, 'inputs'> {
  /** Ignores a press that repeats the newest pending input. Resolves to whether the write succeeded, and never rejects. */
  run(input: Input): Promise<boolean>
  /** Forgets the last error and answer. */
  reset(): void
  readonly isPending: boolean
  /** The newest input that is not done, for a control to show meanwhile. */
  readonly pending: Input | undefined
}

export type Work<Input, Answer> = (call: Call, input: Input) => Promise<Answer>

const untried = { error: undefined, answer: undefined, isDone: false }

export function useWrite<M extends Method>(
  method: M,
  options?: WriteOptions<z.input<M['input']>, Output<M>>,
): Write<z.input<M['input']>, Output<M>>
export function useWrite<Answer, Input = void>(
  work: Work<Input, Answer>,
  options?: WriteOptions<Input, Answer>,
): Write<Input, Answer>
export function useWrite<Input, Answer>(
  work: Method | Work<Input, Answer>,
  options: WriteOptions<Input, Answer> = {},
): Write<Input, Answer> {
  const now = { work, options, writes: use(WritesContext), subject: use(ErrorSubject), text: useText(), toast: useToast() }
  const latest = useRef(now)
  latest.current = now
  const [{ inputs, ...state }, setState] = useState<WriteState<Input, Answer>>({ inputs: [], ...untried })
  const isMounted = useRef(false)
  useEffect(() => {
    isMounted.current = true
    return () => {
      isMounted.current = false
    }
  }, [])

  const [actions] = useState(() => {
    let presses: { input: Input; result: Promise<boolean> }[] = []
    let failedCalls: readonly KeyedCall[] = []
    // Nothing shows a background write, so it must not render the screen again.
    function show(change: Partial<WriteState<Input, Answer>>): void {
      if (!latest.current.options.background) setState((before) => ({ ...before, ...change }))
    }
    const pendingInputs = () => ({ inputs: presses.map(({ input }) => input) })

    async function perform(input: Input, end: (outcome: Partial<WriteState<Input, Answer>>) => void): Promise<boolean> {
      const { work, options, writes, subject, text, toast } = latest.current
      const { pathname, search } = location
      const reloads = !options.background && options.reload !== false
      const made: KeyedCall[] = []
      let shown: ReturnType<typeof writes.begin> | undefined
      let undo: (() => void) | undefined
      let answer: Answer
      try {
        undo = options.optimistic?.(input)
        answer = await inTurn(writes, options.queue ?? latest, async () => {
          shown = writes.begin()
          const call = withKeys(writes, failedCalls, made)
          return typeof work === 'function' ? await work(call, input) : ((await call(work, input as never)) as Answer)
        })
        failedCalls = []
      } catch (error) {
        failedCalls = made
        undo?.()
        options.failed?.(error, input)
        flushSync(() => end({ ...untried, error }))
        const link = location.pathname !== pathname && { link: { to: pathname + search, words: text('app.broken.back') } }
        const isAway = writes.isAway() && isVivimError(error, 'unavailable')
        const words = isAway ? text('phone.needs-computer') : errorText(error, text, options.about ?? subject)
        if (!options.background && !isShown(error)) toast({ words, isError: true, ...link })
        // The node may have made the change, or a part of it.
        if (reloads) await shown?.('failed')
        return false
      }
      const wasMounted = isMounted.current
      // A write whose answer is all that the screen needs shows there that it waits.
      const waits = reloads && (isUnsent(Object(answer)) || writes.isAway())
      try {
        options.answered?.(answer, input)
        const given = options.confirm?.(answer, input)
        const confirmation = typeof given === 'string' ? { words: given } : given
        if (waits) toast({ ...confirmation, isBrief: false, words: options.waiting ?? text('form.waits') })
        else if (confirmation) toast(confirmation)
        if (reloads) await shown?.('answered')
      } finally {
        end({ answer, isDone: true })
      }
      // The change itself may have removed the component, as a deletion does.
      if (isMounted.current || (wasMounted && location.pathname === pathname)) options.done?.(answer, input)
      return true
    }

    function run(input: Input): Promise<boolean> {
      const newest = presses.at(-1)
      if (newest && isSame(newest.input, input) && !latest.current.options.background) return newest.result
      const { promise: result, resolve } = Promise.withResolvers<boolean>()
      const press = { input, result }
      const unmark = markWriting()
      presses.push(press)
      show({ ...untried, ...pendingInputs() })
      function end(outcome: Partial<WriteState<Input, Answer>>): void {
        presses = presses.filter((one) => one !== press)
        show({ ...outcome, ...pendingInputs() })
      }
      resolve(perform(input, end).finally(() => setTimeout(unmark)))
      return result
    }
    return { run, reset: () => show(untried) }
  })
  return { ...state, ...actions, isPending: inputs.length > 0, pending: inputs.at(-1) }
}
