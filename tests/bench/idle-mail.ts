/**
 * The CPU time of an idle node whose mailboxes are on, as a share of one core, over `--size` seconds after as many to settle.
 * Needs root, Postfix and Dovecot.
 */
import { setTimeout } from 'node:timers/promises'
import { mailRelay } from '../kit/mail/relay.ts'
import { accountWith } from './kit/day/account.ts'
import { copyOf, prepareEnvironment, restartInNamespace, serveOptions, silenceContacts } from './kit/day/surroundings.ts'
import { mebibytes, printFigures } from './kit/figures.ts'
import { cpuOf } from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { serve } from './kit/served.ts'

const TARGET_PERCENT = 0.2
const CONTACTS = 5
const { size, has } = readOptions({ size: 300, seed: 1, rounds: 1 }, ['in-namespace'])
if (!has('in-namespace')) restartInNamespace()

await using running = new AsyncDisposableStack()
await prepareEnvironment(running)
const account = await accountWith(CONTACTS)
await silenceContacts(CONTACTS)
const relay = running.use(await mailRelay({ from: account.relay }))
const node = await serve(await copyOf(account, running, relay), [], serveOptions)
running.defer(node.stop)
await setTimeout(size * 1000)
const before = cpuOf(node.pid)
await setTimeout(size * 1000)
const percent = ((cpuOf(node.pid) - before) * 100) / size
printFigures({
  name: 'idle-mail',
  size,
  unit: '% of a core',
  ours: percent,
  limit: null,
  target: `≤ ${TARGET_PERCENT}`,
  ok: percent <= TARGET_PERCENT,
  details: { contacts: CONTACTS, mebibytes: mebibytes(node.memory().resident) },
})
