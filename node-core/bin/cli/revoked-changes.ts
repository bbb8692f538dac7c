/** Asking what becomes of changes that were made on a machine after its device had been revoked. */
import { type RevokedChanges, revokedChanges } from '../../contract/api/nodes.ts'
import { VivimError } from '../../contract/errors.ts'
import { pluralize } from './format.ts'
import type { Options } from './options.ts'
import type { Terminal } from './terminal.ts'
import { validators } from './validators.ts'

export const changesOption = {
  changes: {
    type: 'string',
    value: 'FATE',
    takes: validators.revokedChanges,
    summary:
      'what was changed here after this device was revoked: “bring” it along as yours, or “leave” it out; else it is asked',
  },
} as const satisfies Options

/** Errors: `bad-request` where nobody can be asked, `cancelled` where neither is answered: nothing is lost by then. */
export async function askAboutRevokedChanges(
  terminal: Terminal,
  count: number,
  said: string | undefined,
  signal: AbortSignal,
): Promise<RevokedChanges> {
  if (said !== undefined) return revokedChanges.parse(said)
  const what = `This machine’s device was revoked, and ${pluralize(count, 'change')} made here that your other devices do not take.`
  if (!terminal.interactive)
    throw new VivimError('bad-request', `${what} Say --changes bring, if you made them, or --changes leave.`)
  terminal.say(`${what} If you made them, they can come along as yours; if the machine was in other hands, leave them out.`)
  const answer = (await terminal.ask('Bring them along? [yes/no] ', signal)).trim()
  if (/^y(es)?$/i.test(answer)) return 'bring'
  if (/^no?$/i.test(answer)) return 'leave'
  throw new VivimError('cancelled', 'Nothing was decided: the same command asks again.')
}
