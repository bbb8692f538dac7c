import type { FormEvent } from 'react'

/** A form's `onSubmit`, which runs `handler` in place of the browser's own submission. */
export const handleSubmit =
  (handler: (event: FormEvent<HTMLFormElement>) => unknown) =>
  (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault()
    handler(event)
  }
