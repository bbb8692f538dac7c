/** `vivim device add-node` and related commands: sync with the user's other nodes. */

import { setTimeout as later } from 'node:timers/promises'
import type { OtherNode, RevokedChanges } from '../../../contract/api/nodes.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { isComputerLink } from '../../../contract/pairing.ts'
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { knownDamage, leftOutWarning } from '../../cli/damage.ts'
import { formatDateTime, oneLine, pluralize } from '../../cli/format.ts'
import { agreesToMerge, mergeOption, waitForMerge } from '../../cli/merge.ts'
import { askAboutRevokedChanges, changesOption } from '../../cli/revoked-changes.ts'
import { validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'

const waiting = (fingerprint: string): string =>
  `This node’s fingerprint is ${fingerprint}. Confirm on the other node if it matches.`

const compare = (fingerprint: string): string =>
  `The other node’s certificate is not trusted. Its certificate authority has the SHA-256 fingerprint\n${fingerprint}\n` +
  'Compare it with “vivim tls status” or the pairing screen on that node.'

const add = command({
  name: 'device add-node',
  summary: 'sets up sync with another of your nodes; copies the account if this node has none',
  words: 'URL',
  least: 1,
  options: {
    'code': {
      type: 'string',
      value: 'CODE',
      takes: validators.code,
      summary: 'the code from “vivim pair” on the other node, instead of the link',
    },
    'authority': {
      type: 'string',
      value: 'SHA256',
      takes: validators.fingerprint,
      summary: 'the CA fingerprint from “vivim tls status” on the other node; skips the prompt',
    },
    ...changesOption,
    ...mergeOption,
    'generate-passphrase': {
      type: 'boolean',
      summary: 'generates and stores a passphrase if there is no keychain or terminal',
    },
  },
  examples: [
    ['device add-node vivim://pair/…', 'the link that “vivim pair” shows for a computer; works from any network'],
    ["device add-node 'http://192.168.1.5:4747/#pair=…'", 'a link to a node that this one can reach'],
    ['device add-node https://vivim.example.org --code ABCD-EFGH', 'its address, and the code'],
  ],
  more: 'A vivim:// link connects a new computer to the internet as the other one is, and uses the same mail relays.',
  async run({ values, words: [url = ''], context }) {
    const { terminal } = context
    const request = { url, code: values.code, authority: values.authority }
    const joined = await join(context, request, values['generate-passphrase'])
    if (joined) {
      terminal.report(
        { did: joined.did, events: joined.events },
        `${joined.did} is on this machine now, with ${pluralize(joined.events, 'event')}. “vivim serve” starts the node and keeps it in sync.`,
      )
      return 0
    }
    await using node = await context.takeOver()
    if (!values.merge && isComputerLink(url) && (await replaceAccount(context, node, request, false))) return 0
    // An account that never had a second device cannot be the other node's.
    const isAlone = (await node.call('account.get', {}, context.signal)).devices.length === 1
    if ((values.merge || isAlone) && (await agreesToMerge(context, values.merge))) {
      const started = Date.now()
      await replaceAccount(context, node, request, true)
      await node[Symbol.asyncDispose]()
      await using merged = await context.connect()
      await waitForMerge(context, merged, started)
      return 0
    }
    const added = await addNode(context, node, request, values.changes)
    terminal.report(
      added,
      `This node now syncs with ${added.url}${node.remote ? '' : ', as soon as it runs (“vivim serve”)'}. “vivim device nodes” shows the status.`,
    )
    return 0
  },
})

interface Request {
  readonly url: string
  readonly code: string | undefined
  readonly authority: string | undefined
}

/** Replaces this node's account. Without `merge`, returns false if that account is in use. */
async function replaceAccount(
  context: Context,
  node: NodeClient,
  { url: link, ...proof }: Request,
  merge: boolean,
): Promise<boolean> {
  const { terminal, signal } = context
  const progress = terminal.progress()
  try {
    for await (const { event, data } of node.events('nodes.join', { link, ...(merge && { merge, ...proof }) }, signal)) {
      if (event === 'confirm') terminal.say(waiting(data.fingerprint))
      else if (event === 'copying') progress.show({ stage: 'Syncing events', done: data.events, total: null })
      else {
        progress.end()
        const isOpen = node.remote && (await waitForAccount(context, data.did))
        const next = isOpen ? '“vivim link --open” opens it.' : '“vivim serve” starts the node and keeps it in sync.'
        terminal.report({ did: data.did, events: data.events }, `${data.did} is on this machine now. ${next}`)
        return true
      }
    }
  } catch (error) {
    if (!merge && isVivimError(error, 'store-exists')) return false
    throw error
  } finally {
    progress.end()
  }
  throw new VivimError('unavailable', 'The node stopped before setup finished.')
}

/** Waits up to a minute for the running node to restart with this account. */
async function waitForAccount({ config, signal }: Context, account: string): Promise<boolean> {
  for (const deadline = AbortSignal.timeout(60_000); !deadline.aborted; await later(250, undefined, { signal })) {
    await using node = await runningNode(config())
    if ((await node?.call('account.get', {}, signal).catch(() => undefined))?.did === account) return true
  }
  return false
}

async function addNode(
  context: Context,
  node: NodeClient,
  request: Request & { readonly changes?: RevokedChanges },
  fate: string | undefined,
): Promise<OtherNode> {
  const { terminal, signal } = context
  for await (const { event, data } of node.events('nodes.add', request, signal)) {
    if (event === 'done') return data
    if (event === 'revoked')
      return await addNode(
        context,
        node,
        { ...request, changes: await askAboutRevokedChanges(terminal, data.changes, fate, signal) },
        fate,
      )
    if (event === 'authority') {
      if (!(await confirmAuthority(context, request, data.fingerprint)))
        throw new VivimError('certificate-unknown', 'Nothing was changed.')
      return await addNode(context, node, { ...request, authority: data.fingerprint }, fate)
    }
    terminal.say(waiting(data.fingerprint))
  }
  throw new VivimError('unavailable', 'The node stopped before setup finished.')
}

/** Asks the user to confirm the other node's CA fingerprint. Error: `certificate-unknown` if not interactive. */
async function confirmAuthority({ terminal, signal }: Context, { authority }: Request, fingerprint: string): Promise<boolean> {
  if (authority !== undefined) return authority.toUpperCase() === fingerprint
  terminal.say(compare(fingerprint))
  if (!terminal.interactive)
    throw new VivimError(
      'certificate-unknown',
      'If the fingerprint matches, pass it with --authority to confirm without a terminal.',
    )
  return /^y(es)?$/i.test((await terminal.ask('Does the fingerprint match? [y/N] ', signal)).trim())
}

/** Replicates the account into a new data directory. Returns undefined if the directory already has an account. */
async function join(context: Context, request: Request, generate: boolean) {
  const { terminal } = context
  const config = context.config()
  const { hasAccount, joinAccount } = await import('../../cli/join-account.ts')
  if ((await hasAccount(config.dataDirectory)) || (await runningNode(config))) return undefined
  const progress = terminal.progress()
  try {
    return await joinAccount(context, config, request, {
      wishes: { generate },
      agree: (fingerprint) => confirmAuthority(context, request, fingerprint),
      onFingerprint: (fingerprint) => terminal.say(waiting(fingerprint)),
      onProgress: (events) => progress.show({ stage: 'Syncing events', done: events, total: null }),
    })
  } finally {
    progress.end()
  }
}

const list = command({
  name: 'device nodes',
  summary: 'lists the nodes that this one syncs with, and their status',
  examples: [['device nodes', 'shows when each last synced']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items } = await node.call('nodes.list', {}, signal)
    if (terminal.json) terminal.printJson({ items })
    else for (const item of items) terminal.print(lineOf(item))
    return 0
  },
})

function lineOf({ id, url, state, lastSynced, behind, lacking: parts, trouble }: OtherNode): string {
  const synced = lastSynced === null ? 'never synced' : `synced at ${formatDateTime(lastSynced)}`
  const [here, there] = [(behind?.here ?? 0) + (parts?.here ?? 0), (behind?.there ?? 0) + (parts?.there ?? 0)]
  const lacking = here + there > 0 ? `  missing: ${here} here, ${there} there` : ''
  const wrong = trouble ? `  since ${formatDateTime(trouble.since)}: ${oneLine(trouble.text)}` : ''
  return `${id}  ${state.padEnd(8)}  ${synced}  ${url}${lacking}${wrong}`
}

/** Finds a node by ID or URL. Error: `not-found`. */
async function findNode(node: NodeClient, text: string, signal: AbortSignal): Promise<OtherNode> {
  const { items } = await node.call('nodes.list', {}, signal)
  const found = items.find(({ id, url }) => id === text || url === text)
  if (!found) throw new VivimError('not-found', '“vivim device nodes” shows the nodes that this one syncs with.')
  return found
}

const sync = command({
  name: 'device sync-node',
  summary: 'syncs with another node now',
  words: 'ID',
  least: 1,
  examples: [['device sync-node ID', 'by its id or its address, which “vivim device nodes” shows']],
  async run({ words: [text = ''], context: { terminal, signal, config, account } }) {
    await using node = await runningNode(config(), account)
    if (!node) throw new VivimError('unavailable', 'No node is running. “vivim serve” starts one.')
    const synced = await node.call('nodes.sync', { node: (await findNode(node, text, signal)).id }, signal)
    if (terminal.json) terminal.printJson(synced)
    else terminal.print(lineOf(synced))
    const damage = await knownDamage(node, signal)
    if (damage) terminal.say(leftOutWarning('sync', damage))
    return synced.trouble ? 1 : 0
  },
})

const remove = command({
  name: 'device remove-node',
  summary: 'stops syncing with a node; both keep their data',
  words: 'ID',
  least: 1,
  examples: [['device remove-node ID', 'by its id or its address, which “vivim device nodes” shows']],
  async run({ words: [text = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const found = await findNode(node, text, signal)
    await node.call('nodes.remove', { node: found.id }, signal)
    terminal.report({ id: found.id }, 'Sync stopped. If you no longer own that node, revoke its device as well.')
    return 0
  },
})

export const nodeCommands = [add, list, sync, remove]
