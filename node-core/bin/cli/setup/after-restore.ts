/** Takes a restored library to a working state: backups, agents, watched folders, the lost computer and the connection. */
import { isVivimError } from '../../../contract/errors.ts'
import type { NodeClient } from '../../client/client.ts'
import { setupCommand } from '../../commands/library/setup.ts'
import { connectCommand } from '../../commands/social/connect.ts'
import type { ExitCode } from '../arguments.ts'
import type { Context } from '../context.ts'
import { formatDateTime, oneLine } from '../format.ts'
import { agrees } from '../questions.ts'
import { startBackups } from './protection.ts'

async function offerRevoking(context: Context, node: NodeClient): Promise<void> {
  const { terminal, signal } = context
  if ((await node.call('servers.list', {}, signal)).items.length > 0)
    return terminal.say(
      '\nYour home server may have changes from after this backup, and revoking their computer now would drop them. Start VIVIM, wait until “vivim device servers” shows a new sync, then use “vivim device revoke”. If the server is lost, do not wait.',
    )
  const others = (await node.call('devices.list', {}, signal)).items.filter(
    ({ current, state, kind }) => !current && state === 'active' && (kind === 'desktop' || kind === 'server'),
  )
  if (others.length > 0)
    terminal.say(
      '\nRevoking a lost computer stops it from acting as you. It is permanent, and drops what it changed after this backup.',
    )
  for (const { did, name, lastSeen, granted } of others)
    if (await agrees(context, `Revoke “${oneLine(name)}”, last used ${formatDateTime(lastSeen ?? granted)}?`))
      await node.call('devices.revoke', { device: did }, signal)
}

/** `backups`: the folder that was restored from. `yes` asks nothing, and so neither revokes nor connects. */
export async function afterRestore(context: Context, backups: string | undefined, yes: boolean): Promise<ExitCode> {
  const { terminal, signal } = context
  let isIncomplete = false
  /** The library is restored, so a step that fails or is declined does not stop the others. */
  async function step(work: () => Promise<unknown>): Promise<void> {
    await work().catch((error: unknown) => {
      if (!isVivimError(error) || (error.code === 'cancelled' && (signal.aborted || !error.detail))) throw error
      isIncomplete ||= error.code !== 'cancelled' && error.code !== 'not-found'
      terminal.say(oneLine(error.detail ?? error.message))
    })
  }
  {
    await using node = await context.connect()
    if (!yes) await step(() => offerRevoking(context, node))
    const { folder } = await node.call('backups.schedule', {}, signal)
    if (folder) await step(() => startBackups(context, node, folder))
    else if (backups && (yes || (await agrees(context, `Keep backing up into ${oneLine(backups)}?`, true))))
      await step(() => startBackups(context, node, backups))
  }
  terminal.say('')
  await step(async () => {
    // A backup does not say what the agents were allowed to read.
    const values = yes ? { yes, reads: 'sessions' } : {}
    if ((await setupCommand.run({ values, words: [] }, context)) !== 0) isIncomplete = true
  })
  if (!yes) {
    terminal.say(`\n${connectCommand.more}`)
    if (await agrees(context, 'Connect over the internet, to reach friends and your other computers?'))
      await step(() => connectCommand.run({ values: {}, words: [] }, context))
  }
  return isIncomplete ? 3 : 0
}
