import { useId, useState } from 'react'
import type { Call } from '../../client.ts'
import { useWrite, type WriteOptions } from '../../queries/write.ts'
import { Button, type ButtonProps } from '../button.tsx'
import { ErrorNotice } from '../notice.tsx'
import { Confirm } from '../overlays/confirm.tsx'

interface Props<Answer> extends ButtonProps, Pick<WriteOptions<string, Answer>, 'confirm' | 'done' | 'reload'> {
  label: string
  action(call: Call): Promise<Answer>
  /** The question to ask first. */
  warning?: string | undefined
}

/** A button that runs a write, and shows its error. */
export function ActionButton<Answer>({ action, label, warning, confirm, done, reload, children, ...button }: Props<Answer>) {
  // The live stream can turn the button into its opposite before the answer arrives. That press must not be ignored, or wait.
  const queue = `${useId()} ${label}`
  const write = useWrite((call, _label: string) => action(call), { confirm, done, reload, queue })
  const [asking, setAsking] = useState(false)
  function run(): void {
    setAsking(false)
    void write.run(label)
  }
  return (
    <>
      <Button
        {...button}
        aria-busy={write.pending === label}
        onClick={({ detail }) => {
          // The second click of a double click would repeat or undo a quick write.
          if (detail > 1 || write.pending === label) return
          if (warning) setAsking(true)
          else run()
        }}
      >
        {children}
        {label}
      </Button>
      <ErrorNotice error={write.error} />
      {asking && (
        <Confirm title={label} action={label} danger confirm={run} close={() => setAsking(false)}>
          <p>{warning}</p>
        </Confirm>
      )}
    </>
  )
}
