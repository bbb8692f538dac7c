/** `vivim serve --phrase-file`: a new node, such as a container's, takes its identity from a recovery phrase. */
import { phraseMatchesAccount } from '../../../account/identity/roots.ts'
import type { Config } from '../../../config/config.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Context } from '../../cli/context.ts'
import { collectPages } from '../../cli/pagination.ts'
import { readRecoveryPhrase } from '../../cli/phrases.ts'
import type { NodeClient } from '../../client/client.ts'
import { storeState } from '../../secrets/lost-store.ts'
import { recoverKeys } from '../../secrets/recover.ts'

/** Creates the phrase's account if there is no store yet. Errors: `bad-request`, `phrase-invalid` and keychain errors. */
export async function takeIdentity(context: Context, config: Config, file: string, generate: boolean): Promise<void> {
  const { terminal, signal, dataDirectory } = context
  if ((await storeState(dataDirectory)) !== 'new') return
  const phrase = await readRecoveryPhrase(terminal, file, signal)
  const unattended = config.homeServer !== undefined
  const { did } = await recoverKeys({ ...context, config: () => config }, phrase, {
    generate: generate || unattended,
    unattended,
  })
  if (terminal.json) return
  terminal.say(`This node is a new device of ${did}. Its library is empty until it syncs.`)
  if (config.join === undefined)
    terminal.say(
      'The phrase does not say where your other computer is. To sync, run “vivim connect” and “vivim pair” there, and restart this node with the vivim:// link in VIVIM_JOIN or --join.',
    )
}

/**
 * Error: `phrase-mismatch` if the node does not have the phrase's account. A file that cannot be read is no error, so that it can be
 * removed after the first start.
 */
export async function requireIdentity(
  { terminal, signal }: Context,
  file: string,
  node: Pick<NodeClient, 'call'>,
): Promise<void> {
  const phrase = await readRecoveryPhrase(terminal, file, signal).catch(() => undefined)
  if (phrase === undefined) return
  const { items } = await collectPages(Infinity, (input) => node.call('hosting.accounts', input, signal))
  if (!items.some(({ did }) => phraseMatchesAccount(phrase, did)))
    throw new VivimError(
      'phrase-mismatch',
      `The data directory holds another account than the one in ${file}. Nothing was changed.`,
    )
}
