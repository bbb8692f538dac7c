/** `vivim doctor`: diagnoses problems and suggests fixes. */

import { stat } from 'node:fs/promises'
import { probePublicUrl } from '../../../account/identity/public-address.ts'
import { systemResolver } from '../../../adapters/web/dns.ts'
import { createGuardedWeb } from '../../../adapters/web/guarded.ts'
import { createProxyChoice } from '../../../adapters/web/proxy-choice.ts'
import type { Config } from '../../../config/config.ts'
import { agentClients } from '../../../contract/api/library/agents.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { damageLines, knownDamage, leftOutWarning } from '../../cli/damage.ts'
import { bytes, duration, number, oneLine, pluralize } from '../../cli/format.ts'
import { phraseOption } from '../../cli/phrases.ts'
import { describeUpgradeCopies } from '../../cli/upgrade-copies.ts'
import { parseArgument, validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'
import { liveHolder, stopBackground } from '../../client/stop.ts'
import { groupWarnings } from '../social/reconcile.ts'
import { checkAgents } from './doctor-agents.ts'
import { openOrDiagnose, printDamage } from './doctor-damages.ts'
import { checkProxy, type Finding } from './doctor-proxy.ts'
import { acceptLoss, repair } from './doctor-repair.ts'
import { backgroundNames, describeFailures, type NodeState, readNodeState } from './node-state.ts'

export const doctorCommand = command({
  name: 'doctor',
  summary: 'diagnoses problems, verifies and repairs data, and rebuilds indexes',
  words: '[NAME…]',
  most: 20,
  options: {
    'verify': { type: 'boolean', summary: 'checks every page, signature, hash and file' },
    'repair': { type: 'boolean', summary: 'fetches damaged parts from a backup, another computer or the source file' },
    'from': {
      type: 'string',
      value: 'PATH',
      takes: validators.file,
      summary: 'the backup or folder for --repair (default: the backup folder)',
    },
    ...phraseOption,
    'accept-loss': { type: 'boolean', summary: 'continues without the parts that cannot be repaired' },
    'yes': { type: 'boolean', summary: 'skips the confirmation of --accept-loss' },
    'rebuild': { type: 'boolean', summary: 'rebuilds all or the named projections from the log' },
    'redate': { type: 'boolean', summary: 'repairs events dated in the future; correct the system clock first' },
  },
  examples: [
    ['doctor', 'a quick check, including the public address and your agents'],
    ['doctor --verify', 'a full check, with progress'],
    ['doctor --repair --from /media/usb', 'asks for your recovery phrase'],
    ['doctor --rebuild library', 'the library and its search index, from the log'],
    ['doctor --redate', 'after the clock was ahead for a while'],
  ],
  more: 'If the store does not open, reports the damaged file and how to fix it. Exit code 1: something is wrong. Exit code 3: some accounts were left out.',
  async run({ values, words, context }) {
    for (const name of words) parseArgument('--rebuild', validators.name, name)
    if (words.length > 0 && !values.rebuild) throw new VivimError('bad-request', 'Projection names require --rebuild.')
    const { from, 'phrase-file': phraseFile, 'accept-loss': accepts } = values
    if ((from ?? phraseFile) !== undefined && !values.repair)
      throw new VivimError('bad-request', '--from and --phrase-file require --repair.')
    const modes = [values.repair, accepts, values.verify || values.rebuild || values.redate].filter(Boolean)
    if (modes.length > 1) throw new VivimError('bad-request', '--repair and --accept-loss each run alone.')
    const state = await readNodeState(context.dataDirectory)
    const opened = await openOrDiagnose(context, modes.length === 0)
    if (!('call' in opened)) return printDamage(context, opened)
    await using node = opened
    if (values.repair) return await repair(context, node, { from, phraseFile })
    if (accepts) return await acceptLoss(context, node, values.yes === true)
    if (values.redate) {
      const answer = await node.call('doctor.redate', {}, context.signal)
      if (context.terminal.json) context.terminal.printJson(answer)
      else context.terminal.print(`Redated: ${pluralize(answer.events, 'event')}.`)
      return reportSkipped(context.terminal, answer.skipped)
    }
    const rebuilt = values.rebuild ? await rebuild(context, node, words) : undefined
    if (values.verify) return (await verify(context, node)) || (rebuilt ?? 0)
    return rebuilt ?? (await quickCheck(context, node, state))
  },
})

/** Free disk space, in bytes, considered enough for a large import. */
const minFreeBytes = 1_000_000_000

async function quickCheck(context: Context, node: NodeClient, state: NodeState): Promise<ExitCode> {
  const { terminal, signal } = context
  const config = context.config()
  const workers = await checkWorkers(node, signal)
  // The other checks read an account, which may be on the stopped worker.
  if (workers.some(({ ok }) => !ok)) {
    printFindings(terminal, workers)
    return 1
  }
  const status = await node.call('status.get', {}, signal)
  const damage = await knownDamage(node, signal)
  const { free } = await node.call('storage.get', {}, signal)
  const mode = config.platform === 'win32' ? 0o700 : (await stat(config.dataDirectory)).mode & 0o777
  const foreground = node.remote ? 'The node is running.' : 'The node is not running; “vivim start” starts it.'
  const findings: Finding[] = [
    {
      ok: status.integrity.state !== 'damaged',
      what: `The store is ${status.integrity.state}.`,
      remedy: 'vivim doctor --repair',
    },
    ...(damage ? damageLines(damage) : []).map((line) => ({ ok: false, what: `Damaged: ${line.trim()}` })),
    ...workers,
    ...status.integrity.problems.map((problem) => ({ ok: false, what: oneLine(problem) })),
    {
      ok: (mode & 0o077) === 0,
      what: `The data directory is ${config.dataDirectory}${mode & 0o077 ? ', and other users can read it' : ''}.`,
      remedy: `chmod 700 ${config.dataDirectory}`,
    },
    { ok: free > minFreeBytes, what: `${bytes(free)} are free on its disk.`, remedy: 'Free up space before the next import.' },
    { ok: true, what: `The keys are stored in: ${status.keychain}.` },
    { ok: true, what: state.background ? `The node is running ${backgroundNames[state.background]}.` : foreground },
    ...describeFailures(state).map((what) => ({ ok: false, what })),
    // The check connects directly, which Tor-only mode forbids.
    ...(node.remote && !(await node.call('network.status', {}, signal)).torOnly
      ? [
          ...(await checkReachability(node, config, status.instance, signal)),
          ...(await checkProxy(node, status.instance, signal)),
        ]
      : []),
    ...(await describeUpgradeCopies(config.dataDirectory)).map((what) => ({ ok: true, what })),
    ...(await groupWarnings(node, signal)).map((warning) => ({ ok: false, ...warning })),
    ...(node.remote ? await checkDeltaChat(node, signal) : []),
    ...(await node.call('problems.list', {}, signal)).items.map(({ text, action }) => ({
      ok: false,
      what: oneLine(text),
      remedy: action,
    })),
  ]
  // The agents' commands need the store.
  await node[Symbol.asyncDispose]()
  for (const client of agentClients) {
    findings.push(...(await checkAgents(config, [client])))
    // Each program must be able to start the node, and a check leaves none behind.
    if (!state.background && (await liveHolder(config.dataDirectory))?.background === 'agents')
      await stopBackground(config.dataDirectory)
  }
  printFindings(terminal, findings)
  return status.integrity.state === 'damaged' ? 1 : 0
}

function printFindings(terminal: Context['terminal'], findings: readonly Finding[]): void {
  if (terminal.json) terminal.printJson({ findings })
  else
    for (const { ok, what, remedy } of findings)
      terminal.print(`${ok ? 'ok' : terminal.bold('!!')}  ${what}${!ok && remedy ? ` → ${remedy}` : ''}`)
}

async function checkWorkers(node: NodeClient, signal: AbortSignal): Promise<Finding[]> {
  const { items } = await node.call('doctor.workers', {}, signal)
  return items.map(({ address, bytes: size, accounts, shards }) => {
    const share = `${pluralize(accounts, 'account')} in ${pluralize(shards, 'shard')}`
    return size === null
      ? {
          ok: false,
          what: `The database worker ${address} does not answer. It has ${share}.`,
          remedy: 'Start it, or promote its replica.',
        }
      : { ok: true, what: `The database worker ${address} has ${share}, and uses ${bytes(size)}.` }
  })
}

/** Checks that the node is reachable at its first advertised address. */
async function checkReachability(node: NodeClient, config: Config, instance: Did, signal: AbortSignal): Promise<Finding[]> {
  const web = createGuardedWeb({
    names: systemResolver,
    chooseProxy: createProxyChoice(config.forwardProxy()),
    isChosen: () => true,
  })
  const [url] = (await node.call('pairings.list', {}, signal)).addresses
  const led = url === undefined ? 'unknown' : await probePublicUrl(web, url, instance, signal)
  if (led === 'unknown') return []
  if (led === 'here') return [{ ok: true, what: `Others reach this node at ${url}.` }]
  const what = led === 'other' ? `A different node answers at ${url}.` : `No node answers at ${url} when asked from here.`
  return [{ ok: false, what, remedy: 'Check the proxy or tunnel, and try from outside: some routers lack NAT loopback.' }]
}

async function checkDeltaChat(node: NodeClient, signal: AbortSignal): Promise<Finding[]> {
  const { addresses = [] } = (await node.call('delta-chat.status', {}, signal).catch(ignoreErrors())) ?? {}
  const remedy = '“vivim doctor network” says why.'
  return addresses.flatMap(({ address, problem }) =>
    problem ? { ok: false, what: `Your address for Delta Chat, ${oneLine(address)}, does not work.`, remedy } : [],
  )
}

function reportSkipped(terminal: Context['terminal'], skipped: readonly { account: Did; reason: string }[] = []): ExitCode {
  if (!terminal.json)
    for (const { account, reason } of skipped)
      terminal.print(`${terminal.bold('!!')}  ${account} was left out: ${oneLine(reason)}`)
  return skipped.length > 0 ? 3 : 0
}

const checkedOf = ({ events, chunks, files, seconds }: { events: number; chunks: number; files: number; seconds: number }) =>
  `${pluralize(events, 'event')}, ${pluralize(chunks, 'part')} of their payloads and ${pluralize(files, 'file')}, checked in ${duration(seconds)}`

async function verify({ terminal, signal }: Context, node: NodeClient): Promise<ExitCode> {
  const progress = terminal.progress()
  const found: { where: string; what: string }[] = []
  try {
    for await (const { event, data } of node.events('doctor.verify', {}, signal)) {
      if (event === 'progress')
        progress.show({ stage: data.stage, done: data.done, total: data.total, detail: number(data.done) })
      else if (event === 'problem') {
        progress.end()
        found.push(data)
        if (!terminal.json) terminal.print(`${terminal.bold('!!')}  ${oneLine(data.where)}: ${oneLine(data.what)}`)
      } else {
        progress.end()
        if (terminal.json) terminal.printJson({ ...data, found })
        else
          terminal.print(
            data.problems === 0
              ? `No problems found${data.skipped ? ' in the accounts that could be checked' : ''}: ${checkedOf(data)}.`
              : `${pluralize(data.problems, 'problem')} in ${checkedOf(data)}. Run “vivim doctor --repair”.`,
          )
        const code = reportSkipped(terminal, data.skipped)
        return data.problems === 0 ? code : 1
      }
    }
  } finally {
    progress.end()
  }
  throw new VivimError('unavailable', 'The node stopped before everything was checked.')
}

async function rebuild({ terminal, signal }: Context, node: NodeClient, projections: readonly string[]): Promise<ExitCode> {
  const progress = terminal.progress()
  try {
    for await (const { event, data } of node.events(
      'doctor.rebuild',
      projections.length > 0 ? { projections: [...projections] } : {},
      signal,
    )) {
      if (event === 'progress')
        progress.show({ stage: data.stage, done: data.done, total: data.total, detail: number(data.done) })
      else {
        progress.end()
        if (terminal.json) terminal.printJson(data)
        else terminal.print(`Rebuilt from ${pluralize(data.events, 'event')} in ${duration(data.seconds)}.`)
        const damage = await knownDamage(node, signal)
        if (damage) terminal.say(leftOutWarning('rebuild', damage))
        return reportSkipped(terminal, data.skipped)
      }
    }
  } finally {
    progress.end()
  }
  throw new VivimError('unavailable', 'The node stopped during the rebuild; it resumes at the next start.')
}
