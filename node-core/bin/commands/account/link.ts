/** `vivim link`: creates a sign-in link for the running node. */
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { openInBrowser } from '../../cli/browser.ts'
import { formatDateTime } from '../../cli/format.ts'
import { readAddress } from '../../client/address.ts'
import { runningNode } from '../../client/connect.ts'

export const linkCommand = command({
  name: 'link',
  summary: 'makes a sign-in link; it works once, within five minutes',
  options: {
    open: { type: 'boolean', summary: 'opens it in this computer’s browser' },
    local: { type: 'boolean', summary: 'uses the node’s own address instead of its public URL' },
  },
  examples: [
    ['link', 'for another browser'],
    ['link --open', 'and opens it'],
  ],
  async run({ values, context }) {
    const { terminal, signal } = context
    const config = context.config()
    await using node = await runningNode(config, context.account)
    if (!node)
      throw new VivimError(
        'unavailable',
        `No node is running on ${config.dataDirectory}. “vivim serve” starts one and prints its link.`,
      )
    const { link: behind, expiresAt } = await node.call('links.create', { proof: true }, signal)
    const proxy =
      values.local || values.open ? undefined : await node.call('doctor.proxy', {}, signal).catch(ignoreErrors('not-found'))
    const url = proxy?.publicUrl ?? (await readAddress(config.dataDirectory))
    const link = (url ?? '') + behind
    if (terminal.json) terminal.printJson({ link, expiresAt })
    else {
      terminal.print(link)
      terminal.say(`Works once, until ${formatDateTime(expiresAt)}.${url ? '' : ' Append it to the node’s URL.'}`)
    }
    if (values.open && url) await openInBrowser(link, terminal, signal)
    return 0
  },
})
