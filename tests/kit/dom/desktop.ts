/** Plays the desktop app for the jsdom window. Pass its `bridge` to `openApp`. */
import type { ShellEvent } from '../../../node-core/contract/desktop/shell.ts'

/** `answers` has each method's result by name, or `{ error }` for a refusal. Other methods return undefined. */
export function playDesktopApp(answers: Readonly<Record<string, unknown>>) {
  const calls: { name: string; input: unknown }[] = []
  const listeners = new Set<(event: ShellEvent) => void>()
  return {
    calls,
    tell(event: ShellEvent): void {
      for (const listener of listeners) listener(event)
    },
    bridge: {
      platform: 'linux',
      version: '1.0.0',
      async call(name: string, input: unknown) {
        calls.push({ name, input })
        const answer = answers[name]
        return answer instanceof Object && 'error' in answer ? answer : { value: answer }
      },
      on(listener: (event: ShellEvent) => void) {
        listeners.add(listener)
        return () => listeners.delete(listener)
      },
      openFiles: async () => ({ value: undefined }),
    },
  }
}
