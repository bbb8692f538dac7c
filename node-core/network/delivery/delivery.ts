/** Assembles delivery, and holds its extension points. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import { assertAllIndexed } from '../../base/records/index.ts'
import type { delivery as methods } from '../../contract/api/social/delivery.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { HttpClient, TxtLookup } from '../../ports/web.ts'
import { createAnswerMailer } from './answers/mailer.ts'
import { createParcelReceiver } from './answers/parcels.ts'
import { createRequests } from './answers/requests.ts'
import { answerMailedRequests } from './answers/responder.ts'
import { createMailedReplyStore } from './answers/stored.ts'
import { createUploadLimit } from './answers/upload-limit.ts'
import { answerMessage } from './answers/wire.ts'
import { createConfirmedTime } from './confirmed-time.ts'
import { createContacts } from './contacts.ts'
import { createCryptography } from './cryptography.ts'
import { createDiscovery } from './discovery.ts'
import { createDomains } from './domains.ts'
import { createFarewells } from './farewells.ts'
import { createGate } from './gate.ts'
import { deliveryHandlers } from './handlers.ts'
import { createHandshake } from './handshake.ts'
import { createHomeRole } from './home-role.ts'
import { createIdentities } from './identities.ts'
import { createInbox } from './inbox.ts'
import { createLastHeard } from './last-heard.ts'
import { cardChanged, createMaintenance } from './maintenance.ts'
import { createDeliveryMetrics } from './metrics.ts'
import { createNetworkAccess } from './network-access.ts'
import { remoteError } from './outbound/failures.ts'
import { createGroupCheck } from './outbound/group-check.ts'
import { httpsTransport } from './outbound/https.ts'
import { createOutbox } from './outbound/outbox.ts'
import { createRetry } from './outbound/retry.ts'
import { createSender, type Sender } from './outbound/sender.ts'
import { unsentInQueue, waitingRecipients } from './outbound/status.ts'
import { withBridgedStates } from './outbound/tracking.ts'
import { createOwnAddresses } from './own-addresses.ts'
import { createOwnComputers } from './own-computers.ts'
import { createPaths, type Paths } from './paths.ts'
import { createPeerClocks } from './peer-clocks.ts'
import { createPeriodKeys } from './period-keys.ts'
import { createReceipts, receiptMessage } from './receipts.ts'
import { createRenewals } from './renewals.ts'
import { createRepair } from './repair.ts'
import { createRevocationNotices } from './revocation-notices.ts'
import { deliveryRoutes } from './routes.ts'
import type { Bridge, Carrier, Delivery, Extension, Filter, Resolver, Transport, TransportHost } from './types.ts'
import { verifyGrants } from './wire/card.ts'
import { type ActorId, isDid } from './wire/message.ts'
import { createWitness } from './witness.ts'

export interface DeliveryDeps {
  /** Creates the guarded client, which calls `permit` for every URL. */
  createClient(permit: (url: URL) => void): HttpClient & { close(): void }
  txt: TxtLookup
  /** The URL that the node listens on, once it does. */
  localUrl(): string | null
}
interface DeliveryFeature extends TransportHost, Feature<typeof methods> {
  readonly paths: Paths
  waitingFor(account: Did): Promise<Map<ActorId, 'here' | 'mailbox'>>
  /** The document at `/.well-known/vivim`. Error: `not-found`. */
  describeInstance(): object
}

/** Before a stop, direct attempts get this long. */
const DIRECT_BEFORE_STOP_MS = 2000
const DOMAINS_POLL_MS = 10_000

export async function createDelivery(
  context: ContextWith<
    | 'accounts'
    | 'after'
    | 'clock'
    | 'config'
    | 'failed'
    | 'host'
    | 'instance'
    | 'metrics'
    | 'onCommit'
    | 'random'
    | 'records'
    | 'scheduler'
    | 'sharedRows'
    | 'storage'
  >,
  deps: DeliveryDeps,
): Promise<DeliveryFeature> {
  const { config, clock } = context
  const filters: Filter[] = []
  const resolvers: Resolver[] = []
  const addresses = createOwnAddresses(context, deps.localUrl)
  const { publicUrl, profileUrl } = addresses
  const prekeyProviders: NonNullable<Extension['prekey']>[] = []
  const bridges: Bridge[] = []
  const carriers: Carrier[] = []
  const contactListeners: Parameters<Delivery['onContact']>[0][] = []
  const unreadableListeners: Parameters<Delivery['onUnreadable']>[0][] = []
  const networkListeners: (() => void)[] = []
  const groups = createGroupCheck()

  const localCard = async (who: Did): Promise<Uint8Array | undefined> =>
    enabled() && (await identities.canSign(who)) ? (await identities.signer(who)).card.bytes : undefined
  function extend(extension: Extension): void {
    if (extension.addresses) addresses.add(extension.addresses)
    if (extension.resolve) resolvers.push(extension.resolve)
    if (extension.filter) filters.push(extension.filter)
    if (extension.prekey) prekeyProviders.push(extension.prekey)
    if (extension.carrier) carriers.push(extension.carrier)
    groups.extend(extension)
    if (extension.bridge) bridges.push(extension.bridge)
  }
  const grew = (account: Did, rows: number): void => maintenance.grew(account, rows)
  async function heardFrom(account: Did, who: ActorId, mailed?: number): Promise<void> {
    const isNews = lastHeard.note(account, who, mailed)
    if (isNews || isDid(who)) await outbox.queue.retryRecipient(account, who, mailed === undefined)
    if (!isDid(who)) return
    await renewals.heardFrom(account, who, mailed)
    for (const listener of contactListeners) listener(account, who, mailed)
  }
  function reached(account: Did, who: ActorId): void {
    if (lastHeard.note(account, who)) tasks.run(`reached ${account} ${who}`, () => outbox.queue.revive(account, who))
  }
  function unreadable(account: Did, from: Did, time: number): void {
    for (const listener of unreadableListeners) listener(account, from, time)
    tasks.run(`claim ${account}`, async () => {
      if ((await computers.otherNodes(account)).length > 0 && (await contacts.isSaved(account, from)))
        await maintenance.repeatClaim(account, time).catch(ignoreErrors())
    })
  }
  async function tidy(account: Did): Promise<void> {
    await confirmedTime.save().catch(ignoreErrors('storage-full'))
    await answers.trim(account)
    await mailer.trim(account)
    await inbox.parking.trim(account)
    if (await identities.isHome(account)) inbox.parking.unpark(account)
  }

  const tasks = context.scheduler.scope('delivering messages')
  const stopping = tasks.signal
  const mailOnly = new AbortController()
  const metrics = createDeliveryMetrics(context)
  const domains = await createDomains(context)
  const access = createNetworkAccess(context, { domains, publicUrl, hasProfile: (): boolean => identities.anyActive() })
  const { enabled, permit, allowsHost } = access
  const http = deps.createClient(permit)
  const periodKeys = createPeriodKeys(context)
  const identities = createIdentities(context, {
    periodKeys,
    addresses: addresses.all,
    prekeyOf: async (account) => prekeyProviders[0]?.(account),
    mailboxesOf: async (account) => transports.find(({ mailboxes }) => mailboxes)?.mailboxes?.(account),
    onMisdated: (account): void => maintenance.review(account),
  })
  const computers = createOwnComputers(context)
  const notices = createRevocationNotices(context, identities)
  const transports: Transport[] = []
  const role = createHomeRole({ identities, computers, transports })
  const contacts = createContacts(context, identities, tasks, grew)
  const discovery = createDiscovery(context, {
    http,
    contacts,
    resolvers,
    permit,
    enabled,
    stopping,
    txt: deps.txt,
    ownCard: async (origin, who) => (origin === publicUrl() ? await localCard(who) : undefined),
  })
  const lastHeard = createLastHeard(context, tasks)
  const witness = createWitness(context, tasks)
  const paths = createPaths(context)
  const clocks = createPeerClocks(clock)
  const renewals = createRenewals(context)
  const answers = createMailedReplyStore(context)
  const confirm = createReceipts(context, tasks, (...attempt) => sender.transmit(...attempt))
  const handshake = createHandshake(context, { http, publicUrl, allowsHost, noteTime: clocks.note })
  const network = { http, handshake, enabled, publicUrl, allowsHost }
  transports.push(httpsTransport(http, handshake))
  const gate = createGate(context, { domains, discovery, filters, enabled })
  const confirmedTime = createConfirmedTime(context, transports, enabled)
  const compareClock = (account: Did): void => tasks.run(`clock ${account}`, () => confirmedTime.compare(account))
  const farewells = createFarewells(context, { identities, contacts, gate, transports, tasks })
  const inbox = createInbox(context, {
    sendGate: groups.sendGate,
    identities,
    periodKeys,
    computers,
    unreadable,
    role,
    contacts,
    gate,
    metrics,
    grew,
    heardFrom,
    confirm,
    clocks,
    witness,
    tasks,
    stopping,
  })
  const cryptography = createCryptography(clock, identities, contacts)
  const charge = createUploadLimit(context, contacts)
  const mailer = createAnswerMailer(context, {
    charge,
    identities,
    contacts,
    gate,
    answerFor: inbox.answerFor,
    sign: cryptography.sign,
  })
  const sender: Sender = createSender(context, {
    role,
    identities,
    contacts,
    discovery,
    gate,
    inbox,
    mailer,
    witness,
    metrics,
    paths,
    transports,
    carriers,
    bridges,
    reached,
    compareClock,
    lookUpLater: (account, who) =>
      tasks.run(`look up ${account} ${who}`, async () => {
        if (enabled() && (await discovery.refresh(account, who, [], stopping))) await outbox.queue.retryRecipient(account, who)
      }),
    mailOnly: mailOnly.signal,
  })
  const outbox = createOutbox(context, { role, contacts, transports, sender, tasks, grew, groups })
  const maintenance = createMaintenance(context, {
    identities,
    periodKeys,
    computers,
    compareClock,
    role,
    contacts,
    gate,
    outbox,
    tasks,
    tidy,
  })
  inbox.on(cardChanged, () => {})
  inbox.on(answerMessage, answers.put)
  const mailReplies = answerMailedRequests(context, { charge, inbox, contacts, gate, mailer, sender, tasks })
  inbox.on(receiptMessage, async ({ account, from, body }) => {
    if (!isDid(from)) return
    mailer.collected(account, from)
    await outbox.settle(
      account,
      from,
      body.results.map(({ id, error }) => ({ id, error: error && remoteError(error).code })),
    )
  })

  /** Another process of the cluster may have changed the domain rules. */
  if (config.databaseUrl !== undefined) tasks.repeat('domains', { everyMs: DOMAINS_POLL_MS }, domains.load)

  function addressesChanged(): void {
    for (const { did } of context.accounts()) maintenance.review(did)
  }
  const retryNow = createRetry(context, { identities, contacts, outbox, transports, tasks, networkListeners, heardFrom })

  return {
    ...cryptography,
    ...createRequests(context, { identities, answers, sender, witness, tasks }),
    witness,
    paths,
    waitingFor: (account) => waitingRecipients(context, outbox.queue, account),
    periodKeys,
    http,
    publicUrl,
    profileUrl,
    allowsHost,
    addressesChanged,
    retryNow,
    onCard: maintenance.onCard,
    activate: identities.activate,
    ...computers,
    ...notices,
    confirm,
    isHome: role.isHome,
    canSign: identities.canSign,
    compareClock,
    keepFarewells: (account, since) => outbox.checkpoint(account).then(() => farewells.keep(account, since)),
    addLastTask: farewells.add,
    holdsHomeRole: identities.isHome,
    describeHome: identities.describeHome,
    keyEpoch: identities.keyEpoch,
    becomeHome: maintenance.becomeHome,
    keepHomeRole: maintenance.keepHomeRole,
    send: outbox.send,
    sendGate: groups.sendGate,
    heldBackup: groups.heldBackup,
    resume: outbox.queue.resume,
    cancel: outbox.cancel,
    failUnconfirmed: outbox.failUnconfirmed,
    recipients: withBridgedStates(outbox.recipients, bridges),
    repair: createRepair(context, {
      outbox,
      sender,
      contacts,
      answers,
      lastHeard,
      transports,
      charge,
      parkedFrom: inbox.parking.idsFrom,
      renewals,
      mailReplies,
      sendReceipt: confirm,
      stopping,
    }),
    lastHeard: lastHeard.get,
    seemsOffline: async (account, who) =>
      !lastHeard.isConnected(account, who) && (await contacts.get(account, who))?.mail !== undefined,
    unpark: inbox.parking.unpark,
    onParkingRoom: inbox.parking.onRoom,
    connected: heardFrom,
    onNetworkChange: (listener) => void networkListeners.push(listener),
    async admits(account, who) {
      if (!enabled()) return false
      const passes = gate.filter({ account, peer: who, direction: 'in', type: '' }).then(() => true)
      return (await passes.catch(ignoreErrors('forbidden', 'peer-failed'))) ?? false
    },
    noteTime: clocks.note,
    onContact: (listener) => void contactListeners.push(listener),
    onUnreadable: (listener) => void unreadableListeners.push(listener),
    on: inbox.on,
    answer: inbox.answer,
    receive: inbox.receive,
    receiveParcel: createParcelReceiver({ identities, contacts, gate, inbox, verify: cryptography.verify, heardFrom }),
    receiveCarried: inbox.receiveCarried,
    accept: inbox.accept,
    resolve: discovery.resolve,
    contact: contacts.get,
    contacts: contacts.saved,
    learn: async (account, card) => await contacts.learn(account, verifyGrants(card, clock.now())),
    longInvite: identities.invite,
    extend,
    addTransport(transport) {
      transports.push(transport)
      extend(transport)
    },
    mode: access.mode,
    setMode(given) {
      access.setMode(given)
      retryNow()
    },
    setPublicUrl(url, { withProfile } = { withProfile: true }) {
      addresses.setTunnel(url, withProfile)
      addressesChanged()
      retryNow()
    },
    describeInstance() {
      if (!enabled()) throw new VivimError('not-found')
      return handshake.describe()
    },
    routes: deliveryRoutes({
      inbox,
      handshake,
      enabled,
      bridges,
      paths,
      cardOf: localCard,
      // A cluster advertises no shared inbox, so each recipient gets a request of their own.
      assertIndexed: (owner) =>
        assertAllIndexed(
          context.reader,
          context.accounts().filter(({ did }) => !owner || !context.config.databaseUrl || did === owner),
        ),
    }),
    handlers: deliveryHandlers(context, { ...network, bridges, clocks, domains, identities, maintenance, notices, outbox }),
    async openAccount({ did }) {
      maintenance.forget(did)
      if (config.databaseUrl === undefined) await confirmedTime.load(did)
      await identities.get(did)
      maintenance.review(did)
    },
    closeAccount({ did }) {
      maintenance.forget(did)
      periodKeys.forget(did)
    },
    start() {
      maintenance.start()
      farewells.start()
    },
    async sendWaiting() {
      tasks.later('mail only', DIRECT_BEFORE_STOP_MS, async () => mailOnly.abort())
      const isQueueing = maintenance.isReviewing() || outbox.isExpanding()
      const { messages, isSending } = await unsentInQueue(context)
      return { messages, isSending: isQueueing || isSending || sender.isConfirming() }
    },
    async stop() {
      const stopped = tasks.stop()
      http.close()
      await stopped
      await lastHeard.save().catch(context.failed('saving when contacts were heard from'))
      await confirmedTime.save().catch(ignoreErrors())
      await witness.save().catch(context.failed('saving contacts’ marks'))
    },
  }
}
