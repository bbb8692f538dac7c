/** What `restore` and `device add-node` share when this computer already has a library. */
import { MERGE_IMPORT } from '../../account/backup/staged-restore.ts'
import { VivimError } from '../../contract/errors.ts'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'
import { oneLine, pluralize } from './format.ts'
import type { Options } from './options.ts'
import { agrees } from './questions.ts'

export const mergeOption = {
  merge: { type: 'boolean', summary: 'sets this computer’s library aside, and imports its conversations' },
} as const satisfies Options

/** Says what merging does, and asks unless `--merge` was given. False if nobody can be asked. */
export async function agreesToMerge(context: Context, isGiven: boolean): Promise<boolean> {
  const { terminal, dataDirectory } = context
  if (terminal.json || !(isGiven || terminal.interactive)) return isGiven
  terminal.say(`There is already a library in ${oneLine(dataDirectory)}.`)
  terminal.say(
    'Merging imports its conversations, notes and Private rules. Its profile, friends and posts stay behind, in a copy that is kept.',
  )
  terminal.say('If it is another account, its recovery sheet no longer applies.')
  return isGiven || (await agrees(context, 'Merge it?'))
}

/** Waits for the import that the node has queued. Error: `conflict` if the merge failed. */
export async function waitForMerge({ terminal, signal }: Context, node: NodeClient, since: number): Promise<void> {
  const failure = (await node.call('problems.list', {}, signal)).items.find(({ kind }) => kind === 'merge-failed')
  if (failure) throw new VivimError('conflict', `${failure.text} ${failure.action}`)
  const { items } = await node.call('imports.list', { limit: 20 }, signal)
  const id = items.find(({ name, started }) => name === MERGE_IMPORT && started >= since)?.id
  if (!id) return
  await Array.fromAsync(node.events('imports.events', { import: id }, signal))
  const { state, conversations } = await node.call('imports.get', { import: id }, signal)
  if (state !== 'done') throw new VivimError('conflict', 'The merge did not finish. “vivim imports” shows why, and resumes it.')
  if (!terminal.json) terminal.say(`Merged ${pluralize(conversations, 'conversation')}. “vivim imports” has the report.`)
}
