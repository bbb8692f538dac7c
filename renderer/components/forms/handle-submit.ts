/** Submits a form once, however often it is pressed. A component's `isPending` changes too late to stop a double click. */
import type { MutationCache } from '@tanstack/react-query'
import type { FormEvent } from 'react'

/** The mutations that each form has started, as functions that say whether one has ended. */
const started = new WeakMap<HTMLFormElement, (() => boolean)[]>()
/** The form whose handler is running. */
let submitting: HTMLFormElement | undefined

/** Lets `handleSubmit` see which mutations a handler starts. */
export function trackSubmissions(mutations: MutationCache): void {
  mutations.subscribe((event) => {
    if (event.type !== 'added' || !submitting) return
    started.get(submitting)?.push(() => ['success', 'error'].includes(event.mutation.state.status))
  })
}

/**
 * A form's `onSubmit`, which runs `handler` in place of the browser's own submission. It ignores a press while a mutation of the
 * last press is pending.
 */
export const handleSubmit =
  (handler: (event: FormEvent<HTMLFormElement>) => unknown) =>
  (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault()
    const form = event.currentTarget
    if (started.get(form)?.some((hasEnded) => !hasEnded())) return
    started.set(form, [])
    submitting = form
    try {
      handler(event)
    } finally {
      submitting = undefined
    }
  }
