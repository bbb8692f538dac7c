/** `vivim serve`: runs the node until it is told to stop. */

import { once } from 'node:events'
import { commandOptions } from '../../../app/command-options.ts'
import { settingExpectations } from '../../../config/config.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { parseServerAddress } from '../../../contract/home-server.ts'
import { isComputerLink } from '../../../contract/pairing.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import { openInBrowser } from '../../cli/browser.ts'
import type { Context } from '../../cli/context.ts'
import { pluralize } from '../../cli/format.ts'
import { type End, type Running, runNode } from '../../cli/run-node.ts'
import { oneOf, textThat, validators } from '../../cli/values/validators.ts'
import { readAddress } from '../../client/address.ts'
import type { NodeClient } from '../../client/client.ts'
import { foregroundNode } from '../../client/connect.ts'
import { inProcessClient } from '../../client/in-process.ts'
import { limitHeap } from '../../heap-limits.ts'
import { clusterOptions, clusterOverrides } from './serve-cluster.ts'
import { serveEdge } from './serve-edge.ts'
import { networkOptions, networkOverrides, serveRelayOnly } from './serve-network.ts'

export const serveCommand = command({
  name: 'serve',
  summary: 'runs the node and prints a sign-in link',
  options: {
    'host': {
      type: 'string',
      value: 'ADDRESS',
      takes: validators.host,
      summary: 'the address to listen on (default: 127.0.0.1)',
    },
    'port': { type: 'string', value: 'N', takes: validators.port, summary: 'the port (default: 4747); 0 picks a free one' },
    'public-name': {
      type: 'string',
      multiple: true,
      value: 'HOST',
      takes: validators.hostName,
      summary: 'an additional host name to accept, such as a proxy’s',
    },
    'public-url': {
      type: 'string',
      value: 'URL',
      takes: validators.publicUrl,
      summary: 'the node’s public URL, such as https://vivim.example.org',
    },
    'tls-cert': {
      type: 'string',
      value: 'FILE',
      takes: validators.file,
      summary: 'a certificate (PEM), reloaded when it changes',
    },
    'tls-key': { type: 'string', value: 'FILE', takes: validators.file, summary: 'its key (PEM)' },
    'trusted-proxy': {
      type: 'string',
      multiple: true,
      value: 'ADDRESS',
      takes: validators.proxy,
      summary: 'a proxy whose X-Forwarded headers are trusted',
    },
    ...networkOptions,
    ...clusterOptions,
    'allow-loopback-peers': { type: 'boolean', summary: 'allow plain HTTP to peers on this machine, for demos and tests' },
    'no-link': { type: 'boolean', summary: 'prints no sign-in link, for services whose output is logged' },
    'service': { type: 'boolean', summary: 'for a service manager: yields the library like “vivim start”, and prints no link' },
    'detach': { type: 'boolean', summary: 'internal: with --service, leaves the console that Windows opened at sign-in' },
    'background': {
      type: 'string',
      value: 'STARTER',
      takes: oneOf(['agents', 'user']),
      summary: 'internal: how agents and “vivim start” run the node',
    },
    'open': { type: 'boolean', summary: 'opens the link in the browser' },
    'phrase-file': {
      type: 'string',
      value: 'FILE',
      takes: validators.file,
      summary: 'a recovery phrase, whose account an empty data directory gets; syncs with --join',
    },
    'join': {
      type: 'string',
      value: 'LINK',
      takes: textThat('a link that starts with vivim://pair/', isComputerLink),
      summary: 'first joins the account of the computer that made this link',
    },
    'home-server': {
      type: 'string',
      value: 'ADDRESS',
      takes: textThat(settingExpectations.homeServer, (text) => parseServerAddress(text) !== undefined),
      summary: 'runs as your home server, at this address in your network',
    },
    'generate-passphrase': {
      type: 'boolean',
      summary: 'generates and stores a passphrase if there is no keychain or terminal',
    },
  },
  examples: [
    ['serve', 'on http://127.0.0.1:4747'],
    ['serve --open', 'also opens the browser'],
    ['serve --network lan', 'shares with people on your local network'],
    ['serve --role relay', 'a relay without an account'],
    ['serve --role edge --origin https://vivim.example.org', 'a cache of that node’s public posts'],
    ['serve --port 0 --data /srv/vivim --passphrase-file /run/keys/vivim', 'on a server'],
    ['serve --public-url https://vivim.example.org --trusted-proxy 10.0.0.2', 'behind a proxy that terminates TLS'],
    ['serve --host 0.0.0.0 --tls-cert cert.pem --tls-key key.pem', 'with a certificate of your own'],
  ],
  more: 'As a systemd service, LoadCredential=vivim-passphrase:FILE gives it the passphrase.',
  async run({ values, context }) {
    const overrides = {
      ...networkOverrides(values),
      ...clusterOverrides(values),
      join: values.join,
      homeServer: parseServerAddress(values['home-server'] ?? ''),
      host: values.host,
      port: values.port,
      publicUrl: values['public-url'],
      allowLoopbackPeers: values['allow-loopback-peers'] || undefined,
      tlsCert: values['tls-cert'],
      tlsKey: values['tls-key'],
      ...(values['trusted-proxy'].length > 0 ? { trustedProxies: values['trusted-proxy'] } : {}),
      ...(values['public-name'].length > 0 ? { names: values['public-name'] } : {}),
    }
    const background = values.service ? 'service' : values.background
    const phraseFile = values['phrase-file']
    if (phraseFile !== undefined || values.join !== undefined) {
      const { databaseUrl, roles } = context.config(overrides)
      const option = phraseFile === undefined ? '--join' : '--phrase-file'
      if (background || databaseUrl !== undefined || roles.includes('edge') || !roles.includes('pds'))
        throw new VivimError('bad-request', `${option} is for a single node with an account, in the foreground.`)
      if (phraseFile !== undefined)
        await (await import('./serve-identity.ts')).takeIdentity(
          context,
          context.config(overrides),
          phraseFile,
          values['generate-passphrase'],
        )
    }
    if (values.service && values.detach) {
      const args = process.argv.slice(1).filter((word) => word !== '--detach')
      const { spawn } = await import('node:child_process')
      spawn(process.execPath, args, { detached: true, stdio: 'ignore', windowsHide: true }).unref()
      return 0
    }
    if (background) return await (await import('./background.ts')).runInBackground(context, background, overrides)
    const config = context.config(overrides)
    if (config.roles.includes('edge')) return await serveEdge(context, config)
    if (!config.roles.includes('pds')) return await serveRelayOnly(context, config)
    const isHomeServer = config.homeServer !== undefined
    // A home server explains an unreadable data directory on its page.
    const running = await foregroundNode(config, context.account).catch((error: unknown) => {
      if (!isHomeServer) throw error
    })
    if (running) return await alreadyRunning(context, running, config.dataDirectory, values.open)
    const { terminal } = context
    if (config.allowLoopbackPeers)
      terminal.say(
        'Warning: loopback peers are allowed, so other nodes can make this one call local services. Use this only for demos and tests.',
      )
    if (isHomeServer || config.join !== undefined)
      await (await import('./serve-join.ts')).joinBeforeServing(context, config, isHomeServer || values['generate-passphrase'])
    const { unsent } = await runNode(context, {
      port: 'exact',
      network: 'all',
      overrides,
      wishes: { generate: values['generate-passphrase'] },
      patience: terminal.interactive
        ? { onOverdue: (left) => terminal.say(`Still sending ${pluralize(left, 'message')}. Press Ctrl-C again to stop now.`) }
        : undefined,
      async prepare(node, isPaired) {
        if (phraseFile !== undefined && !isPaired)
          await (await import('./serve-identity.ts')).requireIdentity(context, phraseFile, inProcessClient(node, undefined))
      },
      until: (started) => serveInTerminal(started.isPaired ? { ...context, account: undefined } : context, started, values),
    })
    if (unsent > 0)
      terminal.say(
        `${pluralize(unsent, 'message')} could not be sent yet. VIVIM tries again at the next start; see “vivim delivery”.`,
      )
    return 0
  },
})

/** Says where the node runs, and waits until it is told to stop or pairing replaces its account. */
async function serveInTerminal(
  context: Context,
  { node, config, url, isPaired }: Running,
  values: Record<'no-link' | 'open', boolean>,
): Promise<End> {
  const { terminal, signal } = context
  if (!isPaired) limitHeap({ usesMail: config.mail === true })
  const link = values['no-link'] ? undefined : await node.signInUrl(url, context.account)
  if (terminal.json) terminal.printJson({ url, link })
  else {
    terminal.say(`Your node runs at ${url}. Ctrl-C stops it.`)
    for (const address of node.addresses.filter((one) => one !== url))
      terminal.say(`  ${address === config.publicUrl ? 'Public address' : 'In your network'}: ${address}`)
    if (link) {
      terminal.say('Sign in with this link; it works once, within five minutes (“vivim link” makes another):')
      terminal.print(link)
    } else terminal.say('“vivim link” makes a sign-in link.')
    if (!config.databaseUrl) await remindOfPhrase(context, inProcessClient(node, context.account))
  }
  if (values.open && !isPaired) await openInBrowser(link ?? (await node.signInUrl(url, context.account)) ?? url, terminal, signal)
  const isReplaced = !signal.aborted && 'secret' in (await Promise.race([once(signal, 'abort'), node.replaced]))
  terminal.say(isReplaced ? 'This computer is paired. Opening your account …' : 'Stopping …')
  return isReplaced ? 'paired' : 'stop'
}

async function alreadyRunning(
  { terminal, signal }: Context,
  node: NodeClient,
  dataDirectory: string,
  open: boolean,
): Promise<ExitCode> {
  const url = await readAddress(dataDirectory)
  if (terminal.json) throw new VivimError('store-locked', 'A node is already running; “vivim link” makes a sign-in link for it.')
  terminal.say(`A node is already running on ${dataDirectory}${url ? `, at ${url}` : ''}.`)
  if (!open || !url) {
    terminal.say('“vivim link” makes a sign-in link for it.')
    return 1
  }
  const { link } = await node.call('links.create', { proof: true }, signal)
  terminal.say('A fresh sign-in link:')
  terminal.print(url + link)
  await openInBrowser(url + link, terminal, signal)
  return 1
}

/** Reminds the user at every start until the recovery phrase is confirmed, since it is the only way to recover. */
async function remindOfPhrase({ terminal, signal, config, account }: Context, node: Pick<NodeClient, 'call'>): Promise<void> {
  try {
    const { phraseConfirmed } = await node.call('account.get', {}, signal)
    if (!phraseConfirmed)
      terminal.say(`Write down your recovery phrase: “vivim account phrase${commandOptions(config(), account)}” shows it.`)
  } catch (error) {
    // `bad-request` means there are several accounts and none was selected.
    if (!isVivimError(error, 'bad-request')) throw error
  }
}
