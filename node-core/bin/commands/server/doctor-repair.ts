/** `vivim doctor --repair` and `--accept-loss`. */
import { resolve } from 'node:path'
import { catalogue, VivimError } from '../../../contract/errors.ts'
import type { ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { damageLines } from '../../cli/damage.ts'
import { pluralize } from '../../cli/format.ts'
import { readRecoveryPhrase } from '../../cli/phrases.ts'
import { agrees } from '../../cli/questions.ts'
import type { NodeClient } from '../../client/client.ts'

const otherWays = [
  'To repair from a backup: vivim doctor --repair --from FILE|FOLDER',
  'Your other computers send what they have when they next connect to this one.',
  'To continue without these parts: vivim doctor --accept-loss',
]

export async function repair(
  { terminal, signal }: Context,
  node: NodeClient,
  { from, phraseFile }: Record<'from' | 'phraseFile', string | undefined>,
): Promise<ExitCode> {
  const path = from === undefined ? (await node.call('backups.schedule', {}, signal)).folder : resolve(from)
  async function fromBackup() {
    if (path === null) throw new VivimError('bad-request', 'No backup folder is set. Name a backup with --from.')
    return await node.call(
      'damage.repair',
      { backup: { path, phrase: await readRecoveryPhrase(terminal, phraseFile, signal) } },
      signal,
    )
  }
  const isAsked = from !== undefined || phraseFile !== undefined
  if (!terminal.json) terminal.say('Checking all data …')
  let result = await (isAsked ? fromBackup() : node.call('damage.repair', {}, signal))
  if (!isAsked && result.total > 0 && path !== null && terminal.interactive) {
    terminal.say(['Damaged:', ...damageLines(result), `Your recovery phrase opens the backups in ${path}.`].join('\n'))
    const second = await fromBackup()
    result = { ...second, repaired: result.repaired + second.repaired }
  }
  const repaired = result.repaired > 0 ? [`Repaired: ${pluralize(result.repaired, 'part')}.`] : []
  const paused = result.paused ? [catalogue['repair-needed'].title] : []
  const left = result.total > 0 ? ['Still damaged:', ...damageLines(result), ...paused, ...otherWays] : ['Nothing is damaged.']
  terminal.report(result, [...repaired, ...left].join('\n'))
  return result.total > 0 ? 1 : 0
}

export async function acceptLoss({ terminal, signal }: Context, node: NodeClient, yes: boolean): Promise<ExitCode> {
  const list = await node.call('damage.list', {}, signal)
  if (list.total === 0) {
    terminal.report(list, 'Nothing is damaged.')
    return 0
  }
  const warning =
    'A lost rule, block or removal no longer applies. Afterwards, check what is Private, your blocks, circles and devices.'
  terminal.say(['Damaged:', ...damageLines(list), warning].join('\n'))
  if (!yes && !terminal.interactive) throw new VivimError('bad-request', 'Use --yes to confirm without a terminal.')
  if (!yes && !(await agrees({ terminal, signal }, 'Continue without these parts?'))) throw new VivimError('cancelled')
  terminal.report(await node.call('damage.accept', { total: list.total }, signal), 'VIVIM continues without these parts.')
  return 0
}
