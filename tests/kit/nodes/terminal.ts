/** Runs a command on a pseudo-terminal, and types an answer at each prompt. */
import { spawn, spawnSync } from 'node:child_process'

/** Why there is no pseudo-terminal here, or undefined. */
export const terminalMissing = (): string | undefined =>
  process.platform === 'linux' && !spawnSync('script', ['--version'], { stdio: 'ignore' }).error
    ? undefined
    : 'no “script” of util-linux, which gives a terminal'

const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`

/**
 * Runs a command line, and types each answer with Enter when its prompt appears. Returns the screen's content and the exit
 * code. If a prompt never appears, the command is stopped after two minutes. A function can do work before it answers.
 */
export async function atTerminal(
  line: readonly string[],
  environment: Readonly<Record<string, string>>,
  answers: readonly (readonly [question: string, typed: string | (() => Promise<string>)])[] = [],
  cwd?: string,
): Promise<{ code: number | null; screen: string }> {
  // Without `exec`, Ctrl-C would also reach the shell, which then reports its own exit code.
  const command = `exec ${line.map(quoted).join(' ')}`
  const child = spawn('script', ['--quiet', '--return', '--flush', '--command', command, '/dev/null'], {
    cwd,
    env: { ...environment, TERM: 'xterm', SHELL: '/bin/sh' },
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: 120_000,
  })
  let screen = ''
  let unread = ''
  const left = [...answers]
  let typing = Promise.resolve()
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text
    unread += text
    for (let next = left[0]; next && unread.includes(next[0]); next = left[0]) {
      unread = unread.slice(unread.indexOf(next[0]) + next[0].length)
      const [, typed] = next
      typing = typing.then(async () => void child.stdin.write(`${typeof typed === 'string' ? typed : await typed()}\r`))
      typing.catch(() => child.kill())
      left.shift()
    }
  })
  child.stdin.on('error', () => {})
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject)
    child.once('close', resolve)
  })
  await typing
  if (left.length > 0) throw new Error(`never asked “${left[0]?.[0]}”:\n${screen}`)
  return { code, screen: screen.replaceAll('\r\n', '\n') }
}
