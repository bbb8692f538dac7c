import { useWrite, type Work } from '../../queries/write.ts'

/** A control either saves each change at once, or only reports it. */
export type Setting<Value> = { save: Work<Value, unknown>; change?: never } | { change(value: Value): void; save?: never }

/** The value that a control shows: the one that is being saved, or else the stored one. */
export function useSetting<Value>(stored: Value | undefined, { save, change }: Setting<Value>) {
  const write = useWrite(async (call, value: Value) => await save?.(call, value))
  return { value: write.isPending ? write.pending : stored, set: change ?? write.run, error: write.error }
}
