/** Assembles the mail route: its settings, its transport, and a running route for each account that uses mailboxes. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { MailRelay, MailStatus, mail as methods } from '../../contract/api/mail.ts'
import type { IceServer } from '../../contract/api/social/calls.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { MAX_MAIL_ACCOUNTS } from '../../contract/home-server.ts'
import type { Did } from '../../contract/ids.ts'
import { operatorPage } from '../../contract/mail.ts'
import type { X25519KeyPair } from '../../crypto/x25519.ts'
import { MAX_KEYS_PER_MAIL, type MailNetwork } from '../../ports/mail.ts'
import { createLock } from '../../util/lock.ts'
import type { Mailboxes, TransportHost } from '../delivery/index.ts'
import type { PeerHost } from '../p2p/index.ts'
import { createExtraMailboxes, type ExtraMailboxes } from './extra.ts'
import type { Item } from './format.ts'
import { noticeTagKey } from './own-mail.ts'
import type { Candidates } from './provision.ts'
import { openRoute, type Probe, type Route, type RouteContext } from './route.ts'
import { publicPart, readSetup } from './state.ts'

const TICK_MS = 15_000

type Settings = Pick<RouteContext['config'], 'mail' | 'mailRelays'>
interface MailDeps {
  delivery: Pick<
    TransportHost,
    | 'addTransport'
    | 'addressesChanged'
    | 'card'
    | 'contacts'
    | 'expectsOwnMail'
    | 'holdsHomeRole'
    | 'lastHeard'
    | 'noteTime'
    | 'otherNodes'
    | 'mode'
    | 'onCard'
    | 'receive'
    | 'receiveParcel'
    | 'retryNow'
    | 'revokedNodes'
    | 'setMode'
  >
  host: Pick<PeerHost, 'settings' | 'state'>
  network: MailNetwork
  grantKeysOf(device: Did): Promise<X25519KeyPair>
  saveSettings(changes: Partial<Settings>): Promise<void>
}

interface ComputerListener {
  /** Anyone can send such mail, so this must verify it. Errors count as those of a message's handler. */
  receive(account: Did, bytes: Uint8Array): Promise<void>
  /** A mailbox has connected, or the settings have changed. */
  onChange(account: Did): void
  /** Mail for the home node stays in a mailbox. */
  onUncollected(account: Did): void
}
/** Mail between an account's own computers. */
export interface ComputerMail extends Pick<Mail, 'isReady'> {
  /** The account's current addresses. None if mailboxes are turned off on this node. */
  addresses(account: Did): Promise<string[]>
  /** `key` is from the recipient's grant. `known` are the addresses that it reads, if it has said. Error: `peer-unreachable`. */
  send(account: Did, key: Uint8Array, known: readonly string[] | undefined, bytes: Uint8Array): Promise<void>
  /** Like `send`, for a revoked computer. */
  sendNotice(account: Did, key: Uint8Array, bytes: Uint8Array): Promise<void>
  /** See `Transport.ownMailRead`. */
  ownMailRead(account: Did): Promise<void>
  /** Handles all of that mail which waits now. False if some may still wait, as in a mailbox that cannot be reached. */
  readAllOwnMail(account: Did): Promise<boolean>
  listen(listener: ComputerListener): void
}

/** The account's mailboxes as witnesses of how far its log has come. */
export interface MarkMail {
  /** Leaves a mark there, in place of the last one. False if no relay takes it. */
  deposit(account: Did, mark: Uint8Array): Promise<boolean>
  /** Calls `listener` with each mark that the home node finds there. It returns whether a later mark may replace this one. */
  onMark(listener: (account: Did, mark: Uint8Array) => Promise<boolean>): void
}

export interface Mail {
  readonly marks: MarkMail
  readonly computers: ComputerMail
  readonly extra: ExtraMailboxes
  /** Whether the account is connected to one of its mailboxes. */
  isReady(account: Did): boolean
  /** The STUN and TURN servers of the account's relays. None in Tor-only mode. */
  iceServers(account: Did): Promise<IceServer[]>
  /** Mails a few bytes to someone whose contact card may be unknown. Nothing is sent again. Error: `peer-unreachable`. */
  introduce(account: Did, to: Mailboxes, bytes: Uint8Array): Promise<void>
  /**
   * Anyone can send an introduction, so `handler` must verify it. `arrived` is when the account's own relay stored it. Errors
   * count as those of a message's handler.
   */
  onIntroduction(handler: (account: Did, bytes: Uint8Array, arrived: number) => Promise<void>): void
  /** Sends a mail to oneself through each relay. */
  check(account: Did): Promise<Probe[]>
  status(account: Did): MailStatus
  /** Call it when the network mode has changed. */
  review(): Promise<void>
  /** Replaces the connections, which may be dead without knowing it. */
  reconnect(): void
}

export function createMail(
  context: RouteContext & ContextWith<'accounts' | 'after' | 'host' | 'onCommit'>,
  { delivery, host, network, grantKeysOf, saveSettings }: MailDeps,
): Mail & Feature<typeof methods> {
  const { config, clock } = context
  const tasks = context.scheduler.scope('starting the mail route')
  const routes = new Map<Did, Route>()
  const introductionHandlers: Parameters<Mail['onIntroduction']>[0][] = []
  const computerListeners: ComputerListener[] = []
  const markListeners: Parameters<MarkMail['onMark']>[0][] = []
  const grantKeys = new Map<Did, X25519KeyPair>()
  const started = Promise.withResolvers<void>()
  const exclusive = createLock()
  let settings: Settings = { mail: config.mail, mailRelays: config.mailRelays }
  let isServing = false
  let lastTick = 0

  const isEnabled = (): boolean => settings.mail === true && config.databaseUrl === undefined
  /** Tor-only mode allows no network mode but off. */
  const isOn = (): boolean => isEnabled() && (config.torOnly || (host.settings().network ?? 'internet') === 'internet')
  const mayUse = (account: Did): boolean =>
    context.accounts().some(({ did }, index) => did === account && index < MAX_MAIL_ACCOUNTS)
  const candidates = (): Candidates =>
    settings.mailRelays.length > 0
      ? { hosts: settings.mailRelays, named: true }
      : { hosts: config.defaultMailRelays, named: false }

  /** The route alone counts as the opt-in to networking. */
  let hasSetMode = false
  function applyMode(): void {
    if (isOn() && delivery.mode() === 'off') {
      hasSetMode = true
      delivery.setMode('internet')
    } else if (!isOn() && hasSetMode) {
      hasSetMode = false
      delivery.setMode(host.settings().network ?? (host.state() === 'off' ? 'off' : 'lan'))
    }
  }
  applyMode()

  async function receive(account: Did, { kind, bytes }: Item, arrived: number): Promise<void> {
    if (kind === 'envelope') await delivery.receive(bytes, 'mailbox')
    else if (kind === 'parcel') await delivery.receiveParcel(account, bytes)
    else if (kind === 'computer') for (const listener of computerListeners) await listener.receive(account, bytes)
    else for (const handler of introductionHandlers) await handler(account, bytes, arrived)
  }

  async function deviceKeys(account: Did): Promise<X25519KeyPair> {
    const { device } = context.accountOf(account)
    const keys = grantKeys.get(device) ?? (await grantKeysOf(device))
    grantKeys.set(device, keys)
    return keys
  }
  function tellComputers(event: 'onChange' | 'onUncollected', account: Did): void {
    for (const listener of computerListeners) listener[event](account)
  }
  const mailboxesOf = async (account: Did): Promise<Mailboxes | undefined> =>
    isEnabled() && mayUse(account) ? publicPart(await readSetup(context.records(account))) : undefined
  const hasOtherNodes = (account: Did): Promise<boolean> => delivery.expectsOwnMail(account)
  /** Only the home node signs up. The others use the mailboxes that they find in the log. */
  const needsRoute = async (account: Did): Promise<boolean> =>
    (await delivery.holdsHomeRole(account)) || ((await hasOtherNodes(account)) && (await mailboxesOf(account)) !== undefined)

  async function close(account: Did): Promise<void> {
    await routes.get(account)?.stop()
    routes.delete(account)
  }
  const review = (): Promise<void> =>
    exclusive(async () => {
      applyMode()
      for (const account of new Set([...routes.keys(), ...context.accounts().map(({ did }) => did)])) {
        const route = routes.get(account)
        if (!(isServing && isOn() && mayUse(account) && (await needsRoute(account)))) await close(account)
        else if (route) route.review()
        else {
          const deps = {
            account,
            network,
            delivery,
            candidates,
            examineMark: async (mark: Uint8Array) => (await markListeners[0]?.(account, mark)) ?? false,
            deviceKeys: () => deviceKeys(account),
            onReady: () => tellComputers('onChange', account),
            onUncollected: () => tellComputers('onUncollected', account),
            receive: (item: Item, arrived: number) => receive(account, item, arrived),
          }
          routes.set(account, await openRoute(context, deps))
        }
      }
      if (routes.size > 0) tasks.later('tick', TICK_MS, tick)
    })
  function reconnect(): void {
    for (const route of routes.values()) route.retry(true)
  }
  /** Timers stand still while the computer sleeps, so a jump of the clock means that the connections are probably dead. */
  function noticeSleep(): void {
    if (lastTick > 0 && clock.now() - lastTick > 4 * TICK_MS) reconnect()
    lastTick = clock.now()
  }
  async function tick(): Promise<void> {
    noticeSleep()
    await review()
  }
  async function ownMailRead(account: Did): Promise<void> {
    if (!isOn() || !(await hasOtherNodes(account))) return
    await started.promise
    noticeSleep()
    await (routes.get(account) ?? (await exclusive(async () => routes.get(account))))?.ownMailRead()
  }

  function routeOf(account: Did): Route {
    const route = routes.get(account)
    if (!route) throw new VivimError('peer-unreachable', 'The account has no mailbox on this node.')
    return route
  }

  async function sendToComputer(
    account: Did,
    key: Uint8Array,
    known: readonly string[] | undefined,
    bytes: Uint8Array,
    tagKey = key,
  ): Promise<void> {
    // A computer that has not heard of a replacement still reads the old addresses.
    const { mailboxes } = await readSetup(context.records(account))
    const own = mailboxes.filter(({ retired }) => retired === null || !known).map(({ address }) => address)
    const to = { key, tagKey, addresses: [...own, ...(known ?? [])] }
    await routeOf(account).upload([to], [{ kind: 'computer', bytes }], tasks.signal)
  }

  function withCause(relay: MailRelay): MailRelay {
    const cause = network.causeOf?.(relay.host)
    return cause ? { ...relay, cause } : relay
  }

  function status(account: Did): MailStatus {
    const { hosts, named } = candidates()
    const running = routes.get(account)?.status()
    return {
      enabled: isEnabled(),
      chosen: settings.mail !== undefined || config.databaseUrl !== undefined,
      named,
      candidates: hosts.map((one) => ({ host: one, page: operatorPage(one) })),
      state: !isEnabled() ? 'off' : isOn() ? 'unused' : 'paused',
      waiting: 0,
      today: { mails: 0, bytes: 0, limit: config.mailDailyBytes, limitReached: false },
      bounces: [],
      ...running,
      relays: (running?.relays ?? []).map(withCause),
    }
  }

  delivery.addTransport({
    name: 'mail',
    mailbox: true,
    mailboxes: mailboxesOf,
    ownMailRead,
    collected: async (account) => (await exclusive(async () => routes.get(account)))?.collected() ?? true,
    askTime: async (account) => await routes.get(account)?.askTime().catch(ignoreErrors('peer-unreachable')),
    reaches: (to) => routes.size > 0 && to.mail !== undefined,
    async send({ account: who, mail }, bytes, signal, about) {
      if (!mail) throw new VivimError('peer-unreachable')
      await routeOf(about.account).sendEnvelope(who, mail, bytes, signal, about)
      return undefined
    },
    async sendToMany(account, to, bytes, signal) {
      const all = to.flatMap(({ mail }) => mail ?? [])
      // The message that names this file must not wait behind it.
      if (routeOf(account).spool.waiting() > 0) await routeOf(account).spool.flush()
      while (all.length > 0) await routeOf(account).upload(all.splice(0, MAX_KEYS_PER_MAIL), [{ kind: 'parcel', bytes }], signal)
    },
  })
  delivery.onCard(() => {
    if (isOn()) tasks.run('review', review)
  })
  // Another computer may have replaced the mailboxes, or become the home node.
  context.onCommit((_id, _contentOnly, changed) => {
    if (!changed && isServing && isOn()) tasks.soon('review', 100, review)
  })
  const isReady = (account: Did): boolean => routes.get(account)?.isReady() ?? false

  return {
    computers: {
      isReady,
      ownMailRead,
      readAllOwnMail: async (account) => (await (await exclusive(async () => routes.get(account)))?.readAllOwnMail()) ?? false,
      addresses: async (account) => [...((await mailboxesOf(account))?.addresses ?? [])],
      listen: (listener) => void computerListeners.push(listener),
      send: sendToComputer,
      sendNotice: (account, key, bytes) => sendToComputer(account, key, undefined, bytes, noticeTagKey(key)),
    },
    marks: {
      deposit: async (account, mark) =>
        (await routes.get(account)?.deposit(mark).catch(ignoreErrors('peer-unreachable'))) ?? false,
      onMark: (listener) => void markListeners.push(listener),
    },
    extra: createExtraMailboxes(context, {
      network,
      isOn: (account) => isOn() && mayUse(account),
      charge: async (account, size, send) => await routeOf(account).charge(size, send),
    }),
    review,
    reconnect,
    status,
    isReady,
    iceServers: async (account) => (await routes.get(account)?.iceServers()) ?? [],
    introduce: async (account, to, bytes) => await routeOf(account).spool.send(to, { kind: 'introduction', bytes }, tasks.signal),
    onIntroduction: (handler) => void introductionHandlers.push(handler),
    check: async (account) => (await routes.get(account)?.check()) ?? [],
    handlers: {
      'mail.status': async (_, { account }) => status(account),
      async 'mail.configure'({ enabled, relays }, { account, caller }) {
        if (caller !== 'local' && account !== context.host.first)
          throw new VivimError('forbidden', 'Only the node’s owner can change its network.')
        if (enabled && config.databaseUrl !== undefined)
          throw new VivimError('bad-request', 'A cluster is reached over HTTPS only.')
        const changes = { ...(enabled !== undefined && { mail: enabled }), ...(relays && { mailRelays: [...new Set(relays)] }) }
        await saveSettings(changes)
        settings = { ...settings, ...changes }
        for (const route of routes.values()) if (isOn()) route.retry()
        await review()
        delivery.addressesChanged()
        for (const { did } of context.accounts()) tellComputers('onChange', did)
        return status(account)
      },
    },
    async start() {
      isServing = true
      await review().finally(started.resolve)
    },
    flush: async () => void (await Promise.all([...routes.values()].map(({ spool }) => spool.flush()))),
    sendWaiting(isEarlierSending) {
      const all = [...routes.values()].map((route) => route.sendWaiting(isEarlierSending))
      return {
        messages: all.reduce((sum, { messages }) => sum + messages, 0),
        isSending: all.some((one) => one.isSending),
        needsTime: all.some((one) => one.needsTime),
      }
    },
    closeAccount: ({ did }) => exclusive(() => close(did)),
    async stop() {
      isServing = false
      started.resolve()
      await exclusive(() => Promise.all([...routes.keys()].map(close)))
      await tasks.stop()
    },
  }
}
