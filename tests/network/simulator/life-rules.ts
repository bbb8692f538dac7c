/**
 * The three rules of an account's life:
 * 1. Nothing is lost that a surviving computer held and the user kept.
 * 2. Nothing that a surviving computer or friend knew to be closed has opened.
 * 3. Every shown state is true, and the computers agree.
 */
import assert from 'node:assert/strict'
import { textsOn } from './computer-world.ts'
import { type Life, SHARED_RESTRICTIONS } from './life-model.ts'
import { GONE, REGRET } from './life-world.ts'
import type { Machine } from './machine.ts'
import { titlesForToken, titlesOn, waitingOn } from './own-computers.ts'

const ALARMS = ['rolled-back', 'copy-running', 'key-reused', 'device-forked', 'device-revoked', 'needs-update', 'damage']

/** Every post, message and reply on a running machine. */
export async function heldOn({ ids }: Life, machine: Machine): Promise<string[]> {
  const thread = await machine.call('feed.thread', { id: ids.question, stored: true }).catch(() => undefined)
  return [...(await textsOn(machine)), ...(thread?.replies ?? []).map(({ text }) => text)]
}
export const problemsOn = async ({ call }: Machine): Promise<string[]> =>
  (await call('problems.list', {})).items.map(({ kind }) => kind)

/** Ada's posts and messages, with what this computer says about their way to Bo. */
async function sentFrom({ bo }: Life, { call }: Machine) {
  const shares = (await call('shares.list', { limit: 100 })).items.map((share) => ({ ...share, text: share.summary }))
  const messages = (await call('chats.messages', { limit: 200 })).items.filter(({ event }) => !event)
  const all = [...shares, ...messages].flatMap(({ text, delivery }) => {
    const outstanding = delivery?.outstanding.find(({ person }) => person.id === bo.did)?.state
    return delivery ? { text, toBo: outstanding ?? 'delivered' } : []
  })
  return { shares, all }
}

/** What must hold for a running machine at every moment. */
export async function checkNow(life: Life, machine: Machine): Promise<void> {
  const { name } = machine
  if (machine === life.cy) {
    const leaked = (await heldOn(life, machine)).filter((text) => life.notForCy.includes(text))
    return assert(leaked.length === 0, `Opened: cy reads ${leaked.join()}`)
  }
  // A friend can see a conflicting edit of a list before Ada's computers repeat the removal. So Bo's lists count only in the end.
  if (machine === life.bo) return
  const shown = await life.restrictionsOn(machine)
  if (!shown) return
  for (const one of life.known.get(machine) ?? []) assert(shown.has(one), `Opened: ${name} has lifted “${one}”`)
  life.known.set(machine, shown)
  const readable = (await titlesForToken(machine))?.filter((title) => life.privateTitles.includes(title)) ?? []
  assert(readable.length === 0, `Opened: a token on ${name} reads ${readable}`)

  const { shares, all } = await sentFrom(life, machine)
  // Cy's node hides a post for a circle that he has left, but he could read it.
  for (const { text, delivery } of shares.filter((share) => life.notForCy.includes(share.text))) {
    const mailed = delivery?.outstanding.flatMap(({ person, state }) => (state === 'waiting' ? [] : person)) ?? []
    const isSent = [...mailed, ...(delivery?.received ?? [])].some(({ id }) => id === life.cy.did)
    assert(!isSent, `Opened: ${name} has sent ${text} to cy`)
  }
  const held = life.bo.node ? await heldOn(life, life.bo) : life.heldByBo
  for (const { text, toBo } of all.filter((one) => life.written.includes(one.text)))
    assert(toBo !== 'delivered' || held.includes(text), `Untrue: ${name} says that bo has ${text}`)
  const alarms = (await problemsOn(machine)).filter((kind) => ALARMS.includes(kind) && !life.alarms.has(kind))
  assert(alarms.length === 0, `Untrue: ${name} reports ${alarms}`)
}

export interface Findings {
  readonly faults: string[]
  /** For one of Ada's computers: what the others must agree with. */
  readonly state?: string
  readonly isHome?: boolean
}

/** What must hold for a running machine once everything has arrived. */
export async function findingsOn(life: Life, machine: Machine): Promise<Findings> {
  await checkNow(life, machine)
  const { name, call } = machine
  const { closed, bo, cy } = life
  const held = await heldOn(life, machine)
  assert(new Set(held).size === held.length, `Untrue: ${name} has something twice: ${held}`)
  const forCy = closed.has('member') || closed.has('block') ? [] : life.forCy
  const wanted = machine === cy ? forCy : machine === bo ? [...life.written, ...life.onlyForBo] : life.written
  const faults = [
    ...wanted.flatMap((text) => (held.includes(text) ? [] : `Lost: ${name} lacks ${text}`)),
    ...life.absent.flatMap((text) => (held.includes(text) ? `Opened: ${name} has ${text}` : [])),
    ...(await call('reconcile.status', {})).problems.map(({ error }) => `Untrue: ${name} blames a friend for ${error}`),
  ]
  if (machine === cy) return { faults }

  const shown = await life.restrictionsOn(machine)
  if (!shown) return { faults: [...faults, `${name} is paused by: ${await waitingOn(machine)}`] }
  for (const one of closed)
    if (!shown.has(one) && (machine !== bo || one === 'hidden' || SHARED_RESTRICTIONS.includes(one)))
      faults.push(`Opened: ${name} lacks “${one}”`)
  if (!closed.has('post') && !held.includes(REGRET)) faults.push(`Lost: ${name} lacks ${REGRET}`)
  if (machine === bo) return { faults }

  const titles = await titlesOn(machine)
  const wantedTitles = [...life.titles, ...(closed.has('deleted') ? [] : [GONE])].sort()
  if (`${titles}` !== `${wantedTitles}`) faults.push(`Lost or opened: ${name} has the conversations ${titles}`)
  faults.push(...(await waitingOn(machine)).map((change) => `Untrue: ${name} still asks about: ${change}`))
  const { shares, all } = await sentFrom(life, machine)
  for (const { text, toBo } of all) if (toBo !== 'delivered') faults.push(`Untrue: ${name} shows ${text} as ${toBo}`)
  for (const { text, state } of shares) {
    const wantedState = life.written.includes(text) ? 'active' : life.shareStates.get(text)
    if (wantedState && state !== wantedState) faults.push(`Untrue: ${name} shows ${text} as ${state}`)
  }

  const circle = await call('circles.get', { circle: life.ids.circle })
  const group = await call('chats.get', { chat: life.ids.chats.own })
  const { profile } = await call('profile.get', {})
  const members = circle.members.map(({ person, role }) => `${person.handle} ${role}`).sort()
  const state = JSON.stringify([circle.name, members, group.name, profile?.handle, profile?.bio, [...shown]])
  return { faults, state, isHome: (await call('delivery.status', {})).home.here }
}

/** The faults of all machines, and where Ada's computers disagree. */
export function faultsIn({ computers }: Life, findings: ReadonlyMap<Machine, Findings>): string[] {
  const own = computers.map((machine) => findings.get(machine))
  const states = new Set(own.map((one) => one?.state))
  return [
    ...[...findings.values()].flatMap(({ faults }) => faults),
    ...(own.filter((one) => one?.isHome).length === 1 ? [] : ['Untrue: not one home node']),
    ...(states.size === 1 ? [] : [`Untrue: the computers disagree: ${[...states]}`]),
  ]
}
