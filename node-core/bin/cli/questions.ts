import type { Terminal } from './terminal.ts'

export interface Prompting {
  readonly terminal: Terminal
  readonly signal: AbortSignal
}

/** Asks for yes or no. Enter gives `byDefault`. Error: `cancelled`. */
export async function agrees({ terminal, signal }: Prompting, question: string, byDefault = false): Promise<boolean> {
  const answer = (await terminal.ask(`${question} ${byDefault ? '[Y/n]' : '[y/N]'} `, signal)).trim()
  return answer === '' ? byDefault : /^y(es)?$/i.test(answer)
}
