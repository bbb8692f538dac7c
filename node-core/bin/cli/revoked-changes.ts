/** Asks whether to keep changes made on this machine after its device was revoked. */
import { type RevokedChanges, revokedChanges } from '../../contract/api/nodes.ts'
import { VivimError } from '../../contract/errors.ts'
import { pluralize } from './format.ts'
import type { Options } from './options.ts'
import type { Terminal } from './terminal.ts'
import { validators } from './values/validators.ts'

export const changesOption = {
  changes: {
    type: 'string',
    value: 'ACTION',
    takes: validators.revokedChanges,
    summary: '“bring” keeps and “leave” discards changes made after this device was revoked (default: ask)',
  },
} as const satisfies Options

/** Errors: `bad-request` if not interactive, `cancelled` if the reply is neither yes nor no. Neither loses data. */
export async function askAboutRevokedChanges(
  terminal: Terminal,
  count: number,
  heading: string | undefined,
  signal: AbortSignal,
): Promise<RevokedChanges> {
  if (heading !== undefined) return revokedChanges.parse(heading)
  const what = `This machine’s device was revoked. Your other devices reject ${pluralize(count, 'change')} made here.`
  if (!terminal.interactive)
    throw new VivimError('bad-request', `${what} Use --changes bring to keep them or --changes leave to discard them.`)
  terminal.say(`${what} Keep them if you made them. Discard them if someone else had this machine.`)
  const answer = (await terminal.ask('Keep these changes? [yes/no] ', signal)).trim()
  if (/^y(es)?$/i.test(answer)) return 'bring'
  if (/^no?$/i.test(answer)) return 'leave'
  throw new VivimError('cancelled', 'Nothing was decided. Run the command again to choose.')
}
