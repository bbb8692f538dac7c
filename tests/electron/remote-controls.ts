/** Drives of an app that runs in another process: each call is a message to it, and has one answer. */
import { type ChildProcess, spawn } from 'node:child_process'
import type { Controls } from './controls.ts'
import type { Pages } from './pages.ts'

/** Every drive, asked over a channel. */
export type RemoteControls = {
  [Name in keyof Controls]: (...args: Parameters<Controls[Name]>) => Promise<Awaited<ReturnType<Controls[Name]>>>
}

/** An app that was started for a test. */
export interface Running extends Pages {
  readonly process: ChildProcess
  readonly drive: RemoteControls
  /** Whether it can be driven to do that. */
  can(what: keyof Controls): boolean
  /** Ends the process of a window's page as a crash would. */
  crash(window: { readonly id: number; readonly target: string }): Promise<void>
  /** Asks it to quit. */
  quit(): void
  /** Everything that it and its node printed. */
  output(): string
}

/** Starts a program; answers its process and what it has printed so far. */
export function start(
  path: string,
  args: readonly string[],
  options: { cwd: string; env: Record<string, string>; ipc?: boolean },
) {
  const child = spawn(path, args, { ...options, stdio: ['ignore', 'pipe', 'pipe', ...(options.ipc ? (['ipc'] as const) : [])] })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output += text
    })
  return { child, output: () => output }
}

/** Asks until there is an answer. */
export async function until<T>(ask: () => Promise<T | undefined>): Promise<T> {
  for (;;) {
    const answer = await ask()
    if (answer !== undefined) return answer
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
}

export interface Answer {
  readonly id: number
  readonly value?: unknown
  readonly error?: string
}

/** @param send sends a call on its way to the app */
export function remoteControls(
  { child, output }: ReturnType<typeof start>,
  send: (call: { id: number; name: string; args: unknown[] }) => void,
): { drive: RemoteControls; answered(answer: Answer): void } {
  let last = 0
  const waiting = new Map<number, { resolve: (value: unknown) => void; reject: (error: Error) => void }>()
  const ended = () => new Error(`The app ended with ${child.signalCode ?? child.exitCode}:\n${output()}`)
  child.once('exit', () => {
    for (const { reject } of waiting.values()) reject(ended())
    waiting.clear()
  })
  const ask = (name: string, args: unknown[]) =>
    new Promise((resolve, reject: (error: Error) => void) => {
      if (child.exitCode !== null || child.signalCode !== null) return reject(ended())
      last += 1
      waiting.set(last, { resolve, reject })
      send({ id: last, name, args })
    })
  return {
    // Every name is asked for over the channel; the type says which there are.
    drive: new Proxy({} as RemoteControls, {
      get: (_, name) => (typeof name === 'string' && name !== 'then' ? (...args: unknown[]) => ask(name, args) : undefined),
    }),
    answered({ id, value, error }) {
      const asked = waiting.get(id)
      waiting.delete(id)
      if (error !== undefined) asked?.reject(new Error(error))
      else asked?.resolve(value)
    },
  }
}
