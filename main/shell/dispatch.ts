/** The single IPC entry point for renderers. It checks the sender and validates the input. */

import { type ShellAnswer, type ShellInput, type ShellOutput, shellMethods } from '../../node-core/contract/desktop/shell.ts'
import { type ShellMethodName, shellMethodNames } from '../../node-core/contract/desktop/shell-names.ts'
import { toProblem, VivimError } from '../../node-core/contract/errors.ts'
import { isTrustedSender, type Sender } from './sender.ts'

/** One handler per method. `From` identifies the caller, for example Electron's IPC event. */
export type ShellHandlers<From = Sender> = {
  readonly [N in ShellMethodName]: (input: ShellInput<N>, from: From) => ShellOutput<N> | Promise<ShellOutput<N>>
}

/** Handles one call and never throws. Failures become catalogue errors without internal addresses, paths or stacks. */
export async function dispatchShellCall<From extends Sender>(
  handlers: ShellHandlers<From>,
  from: From,
  name: unknown,
  input: unknown,
): Promise<ShellAnswer> {
  try {
    if (!isTrustedSender(from)) throw new VivimError('forbidden')
    if (!isMethod(name)) throw new VivimError('not-found')
    return { value: await run(handlers, from, name, input) }
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    return { error: { code, text: detail ?? title } }
  }
}

async function run<From, N extends ShellMethodName>(
  handlers: ShellHandlers<From>,
  from: From,
  name: N,
  input: unknown,
): Promise<unknown> {
  const parsed = shellMethods[name].input.safeParse(input)
  if (!parsed.success) throw new VivimError('bad-request')
  // Safe cast: `ShellHandlers` matches each handler to its schema, but the compiler cannot infer that here.
  return await handlers[name](parsed.data as ShellInput<N>, from)
}

const isMethod = (name: unknown): name is ShellMethodName => shellMethodNames.some((known) => known === name)
