/** Calls every method as every kind of caller and compares the result with one table. A new method must be listed here. */
import { generateKeyPairSync } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { tokenLifetime } from '../../node-core/account/sign-ins/tokens.ts'
import { api } from '../../node-core/contract/api/index.ts'
import { livePath } from '../../node-core/contract/http/live.ts'
import { openRoutes } from '../../node-core/contract/http/open-routes.ts'
import { toRequest } from '../../node-core/contract/http/request.ts'
import { addressOf, type Capability, capabilities, type Method } from '../../node-core/contract/method.ts'
import type { LiveChannel } from '../../node-core/ports/live.ts'
import { type HttpServer, startHttpServer } from '../kit/nodes/http-server.ts'
import { openLive } from '../kit/nodes/live.ts'

/** Who may: anyone, a session that may read, write or administrate, any session, or the node's own user alone. */
const table: Record<string, 'anyone' | 'any session' | Capability | 'own user'> = {
  'auth.link': 'anyone',
  'auth.challenge': 'anyone',
  'auth.session': 'anyone',
  'auth.refresh': 'anyone',
  'auth.renew-challenge': 'anyone',
  'auth.renew': 'anyone',
  'auth.end': 'any session',
  'sessions.list': 'admin',
  'sessions.end': 'admin',
  'sessions.end-all': 'admin',
  'chats.list': 'read',
  'chats.unread': 'read',
  'chats.messages': 'read',
  'chats.stream': 'read',
  'chats.open': 'share',
  'chats.create': 'share',
  'chats.get': 'read',
  'chats.rename': 'share',
  'chats.add': 'share',
  'chats.remove': 'share',
  'chats.accept': 'share',
  'chats.leave': 'share',
  'chats.delete': 'share',
  'chats.upload': 'share',
  'chats.send': 'share',
  'chats.react': 'share',
  'chats.position': 'read',
  'chats.set-position': 'write',
  'chats.edit': 'share',
  'chats.delete-message': 'share',
  'chats.file': 'read',
  'chats.read': 'share',
  'chats.typing': 'share',
  'safety-numbers.get': 'read',
  'safety-numbers.verify': 'share',
  'circles.list': 'read',
  'circles.create': 'share',
  'circles.get': 'read',
  'circles.edit': 'share',
  'circles.delete': 'share',
  'circles.invite': 'share',
  'circles.accept': 'share',
  'circles.leave': 'share',
  'circles.remove': 'share',
  'circles.set-role': 'share',
  'circles.rotate': 'share',
  'circle-moderation.list': 'read',
  'circle-moderation.options': 'read',
  'circle-moderation.remove': 'share',
  'circle-moderation.report': 'share',
  'circle-moderation.dismiss': 'share',
  'anonymous-posts.status': 'read',
  'anonymous-posts.list': 'read',
  'anonymous-posts.create': 'share',
  'anonymous-posts.delete': 'share',
  'shares.preview': 'share',
  'shares.prepare': 'share',
  'shares.describe-parts': 'read',
  'shares.file': 'share',
  'shares.invite': 'share',
  'shares.invite-file': 'share',
  'shares.accept-file': 'share',
  'web-links.get-host': 'share',
  'web-links.set-host': 'share',
  'web-links.find-hosts': 'share',
  'web-links.suggest-host': 'share',
  'web-links.preview': 'share',
  'web-links.upload': 'share',
  'web-links.check': 'share',
  'web-links.deleting': 'read',
  'web-links.replies': 'read',
  'web-links.answer': 'share',
  'web-links.open': 'share',
  'web-links.reply': 'share',
  'shares.create': 'share',
  'shares.list': 'read',
  'shares.of-conversations': 'read',
  'shares.of-circle': 'read',
  'shares.get-words': 'share',
  'shares.set-words': 'share',
  'shares.get': 'read',
  'shares.edit': 'share',
  'shares.confirm': 'share',
  'shares.revoke': 'share',
  'shares.restored-links': 'admin',
  'shares.keep-links': 'admin',
  'shares.preview-update': 'share',
  'shares.source-version': 'share',
  'shares.update': 'share',
  'shares.follow': 'share',
  'shares.unfollow': 'share',
  'shares.following': 'read',
  'shares.view-as': 'share',
  'posts.open': 'read',
  'posts.file': 'read',
  'consents.list': 'read',
  'consents.answer': 'share',
  'delivery.invite': 'read',
  'delta-chat.status': 'read',
  'delta-chat.rename': 'share',
  'delta-chat.remove': 'share',
  'delta-chat.reinvite': 'share',
  'delta-chat.revoke-device': 'admin',
  'delta-chat.pair': 'admin',
  'delta-chat.set-phone': 'admin',
  'delta-chat.revoke-phone': 'admin',
  'invites.create': 'share',
  'invites.list': 'read',
  'invites.revoke': 'share',
  'invites.accept': 'share',
  'invites.connections': 'read',
  'invites.dismiss': 'share',
  'help-offers.list': 'read',
  'help-offers.answer': 'admin',
  'delivery.status': 'read',
  'delivery.retry': 'share',
  'reconcile.status': 'read',
  'reconcile.run': 'share',
  'reconcile.resume': 'share',
  'delivery.set-home': 'admin',
  'delivery.diagnose': 'admin',
  'domains.list': 'admin',
  'domains.set': 'admin',
  'domains.remove': 'admin',
  'domains.import': 'admin',
  'tokens.create': 'admin',
  'continuations.prepare': 'read',
  'agents.continue': 'admin',
  'agents.list': 'admin',
  'agents.set-up': 'admin',
  'agents.set-folder': 'admin',
  'agents.plan': 'admin',
  'agents.set-up-all': 'admin',
  'agents.brief': 'own user',
  'tokens.pair': 'admin',
  'captures.paste': 'write',
  'uploads.send': 'write',
  'uploads.list': 'admin',
  'uploads.allow': 'admin',
  'uploads.undo': 'admin',
  'uploads.changes': 'admin',
  'extension.info': 'anyone',
  'extension.check': 'write',
  'extension.capture': 'write',
  'extension.report': 'write',
  'extension.missing-files': 'write',
  'extension.versions': 'write',
  'extension-folder.write': 'admin',
  'captures.refused': 'admin',
  'captures.forget': 'admin',
  'sources.list': 'read',
  'tokens.list': 'admin',
  'tokens.revoke': 'admin',
  'connectors.status': 'share',
  'connectors.address': 'share',
  'connectors.open': 'share',
  'connectors.find': 'share',
  'connectors.answer': 'share',
  'connectors.turn-off': 'share',
  'library.save-retold': 'own user',
  'assistant.call': 'own user',
  'assistant.activity': 'admin',
  'links.create': 'admin',
  'status.get': 'read',
  'account.get': 'read',
  'account.phrase': 'own user',
  'account.set-quota': 'own user',
  'account.confirm-phrase': 'own user',
  'account.set-root': 'own user',
  'account.revoke-device': 'own user',
  'account.succeed': 'own user',
  'account.publish': 'own user',
  'hosting.info': 'anyone',
  'hosting.check-code': 'anyone',
  'hosting.sign-up': 'anyone',
  'hosting.recover': 'anyone',
  'hosting.role': 'read',
  'hosting.leave': 'admin',
  'hosting.create-invite': 'admin',
  'hosting.invites': 'admin',
  'hosting.revoke-invite': 'admin',
  'hosting.accounts': 'admin',
  'hosting.edit': 'admin',
  'hosting.delete': 'admin',
  'accounts.list': 'own user',
  'accounts.create': 'own user',
  'keychain.change-passphrase': 'own user',
  'network.status': 'read',
  'network.peers': 'read',
  'network.configure': 'admin',
  'network.check': 'admin',
  'computers.list': 'read',
  'computers.home': 'read',
  'computers.remember': 'admin',
  'computers.prefer': 'admin',
  'computers.send': 'write',
  'mail.status': 'read',
  'mail.configure': 'admin',
  'tunnel.status': 'read',
  'tunnel.up': 'admin',
  'tunnel.down': 'admin',
  'tunnel.check': 'admin',
  'tunnel.programs': 'admin',
  'tunnel.sign-in': 'admin',
  'connection.get': 'read',
  'overview.get': 'read',
  'overview.links': 'read',
  'connection.set-lan-access': 'admin',
  'shares.web-address': 'read',
  'devices.list': 'read',
  'devices.grant': 'admin',
  'devices.revoke': 'admin',
  'devices.rename': 'admin',
  'devices.confirm': 'admin',
  'devices.sign-out': 'any session',
  'devices.authorize': 'admin',
  'devices.changes': 'admin',
  'devices.review': 'admin',
  'servers.list': 'read',
  'servers.authorize': 'admin',
  'servers.add-person': 'admin',
  'servers.set-address': 'admin',
  'servers.back-up': 'admin',
  'servers.manage': 'share',
  'pairings.create': 'admin',
  'pairings.list': 'admin',
  'pairings.confirm': 'admin',
  'pairings.cancel': 'admin',
  'pairings.claim': 'anyone',
  'pairings.progress': 'anyone',
  'pairings.backup-key': 'anyone',
  'conversations.list': 'read',
  'conversations.get': 'read',
  'conversations.tree': 'read',
  'conversations.messages': 'read',
  'conversations.units': 'read',
  'conversations.outline': 'read',
  'conversations.copies': 'read',
  'conversations.remains': 'read',
  'conversations.work': 'read',
  'conversations.summary': 'read',
  'conversations.turns': 'read',
  'conversations.outcomes': 'read',
  'projects.blame': 'read',
  'conversations.original': 'read',
  'projects.activity': 'read',
  'projects.work': 'read',
  'offers.list': 'read',
  'offers.skip': 'share',
  'feed.of-project': 'read',
  'feed.unread-of-project': 'read',
  'feed.mark-project-seen': 'write',
  'conversations.edit': 'write',
  'conversations.delete': 'write',
  'messages.get': 'read',
  'units.get': 'read',
  'facets.get': 'read',
  'conversations.select': 'read',
  'conversations.tag': 'write',
  'conversations.archive': 'write',
  'conversations.delete-many': 'write',
  'library.months': 'read',
  'library.subjects': 'read',
  'saved-searches.list': 'read',
  'saved-searches.save': 'write',
  'saved-searches.update': 'write',
  'saved-searches.delete': 'write',
  'memory.status': 'read',
  'memory.list': 'read',
  'memory.get': 'read',
  'memory.notes': 'read',
  'memory.set-note': 'write',
  'memory.files': 'admin',
  'memory.keep-files': 'admin',
  'projects.list': 'read',
  'projects.get': 'read',
  'projects.resolve': 'own user',
  'projects.create': 'write',
  'projects.update': 'write',
  'projects.merge': 'write',
  'projects.move': 'write',
  'projects.set-private': 'write',
  'projects.questions': 'admin',
  'projects.answer': 'admin',
  'search.find': 'read',
  'related.list': 'read',
  'push.get': 'read',
  'push.subscribe': 'read',
  'push.unsubscribe': 'read',
  'first-run.state': 'admin',
  'first-run.prove': 'admin',
  'first-run.phrase': 'admin',
  'first-run.confirm': 'admin',
  'first-run.folders': 'admin',
  'first-run.data-folder': 'admin',
  'first-run.change-passphrase': 'admin',
  'first-run.check-backup': 'admin',
  'first-run.restore': 'admin',
  'first-run.back-up': 'admin',
  'tags.list': 'read',
  'tags.add': 'write',
  'tags.remove': 'write',
  'notes.list': 'read',
  'library.capture': 'write',
  'notes.create': 'write',
  'notes.get': 'read',
  'units.edit': 'write',
  'notes.update': 'write',
  'notes.delete': 'write',
  'notes.follow': 'read',
  'notes.change': 'write',
  'notes.point': 'write',
  'imports.upload': 'write',
  'imports.upload-files': 'write',
  'imports.open': 'own user',
  'imports.list': 'read',
  'imports.get': 'read',
  'imports.report': 'read',
  'imports.cancel': 'write',
  'imports.resume': 'write',
  'imports.restore-deleted': 'admin',
  'imports.undo': 'write',
  'imports.events': 'read',
  'blobs.get': 'read',
  'storage.get': 'read',
  'export.get': 'read',
  'export.markdown': 'read',
  'export.selection': 'read',
  'export.post': 'read',
  'export.circle': 'read',
  'export.count-circle': 'read',
  'positions.list': 'read',
  'positions.get': 'read',
  'visits.news': 'read',
  'stars.list': 'read',
  'positions.set': 'write',
  'visits.record': 'write',
  'stars.add': 'write',
  'stars.remove': 'write',
  'events.stream': 'read',
  'models.list': 'read',
  'models.install': 'admin',
  'models.remove': 'admin',
  'models.decline': 'admin',
  'drafts.get': 'share',
  'drafts.set': 'share',
  'shares.add-picture': 'share',
  'live.stream': 'read',
  'live.open': 'read',
  'live.subscribe': 'read',
  'live.flush': 'read',
  'live.unsubscribe': 'read',
  'watching.list': 'admin',
  'watching.suggest': 'admin',
  'watching.set': 'admin',
  'watching.remove': 'admin',
  'backups.get': 'admin',
  'backups.create': 'own user',
  'backups.schedule': 'admin',
  'backups.set-schedule': 'admin',
  'sync.exchange': 'read',
  'sync.fill': 'read',
  'sync.heads': 'read',
  'sync.parts': 'read',
  'sync.stream': 'read',
  'nodes.list': 'read',
  'nodes.add': 'admin',
  'nodes.join': 'admin',
  'nodes.sync': 'write',
  'nodes.remove': 'admin',
  'notifications.list': 'read',
  'notifications.read': 'share',
  'notifications.stream': 'read',
  'presence.get': 'read',
  'presence.settings': 'read',
  'presence.set': 'share',
  'presence.stream': 'read',
  'calls.offer': 'share',
  'calls.answer': 'share',
  'calls.ice': 'share',
  'calls.end': 'share',
  'calls.poll': 'share',
  'calls.signals': 'share',
  'calls.stream': 'share',
  'calls.ice-servers': 'share',
  'calls.settings': 'read',
  'calls.configure': 'share',
  'activities.stream': 'read',
  'profile.get': 'read',
  'profile.set': 'share',
  'profile.set-avatar': 'share',
  'profile.remove-avatar': 'share',
  'people.list': 'read',
  'people.get': 'read',
  'people.avatar': 'read',
  'people.lookup': 'share',
  'people.follow': 'share',
  'people.unfollow': 'share',
  'people.remove-follower': 'share',
  'people.mute': 'share',
  'people.unmute': 'share',
  'people.block': 'share',
  'people.unblock': 'share',
  'requests.list': 'read',
  'requests.accept': 'share',
  'requests.decline': 'share',
  'reports.create': 'share',
  'reports.list': 'admin',
  'reports.resolve': 'admin',
  'reports.take-down': 'admin',
  'feed.readers': 'read',
  'feed.count-posts': 'read',
  'feed.fetch-recent': 'share',
  'feed.list': 'read',
  'feed.set-position': 'write',
  'feed.thread': 'read',
  'feed.reply': 'share',
  'feed.edit-reply': 'share',
  'feed.pin-reply': 'share',
  'feed.unpin-reply': 'share',
  'feed.delete-reply': 'share',
  'feed.like': 'share',
  'feed.mark-read': 'write',
  'feed.unread': 'read',
  'feed.circle': 'read',
  'feed.library': 'read',
  'feed.topics': 'read',
  'feed.pin': 'share',
  'feed.unpin': 'share',
  'chats.mute': 'share',
  'circles.set-notifications': 'share',
  'feed.mark-seen': 'write',
  'feed.unlike': 'share',
  'feed.mute': 'share',
  'feed.unmute': 'share',
  'feed.reshare': 'share',
  'feed.unreshare': 'share',
  'feed.save': 'write',
  'feed.remove-copy': 'share',
  'feed.remove-copies': 'admin',
  'feed.storage': 'admin',
  'retention.get': 'read',
  'retention.set': 'admin',
  'accounts.unlock': 'own user',
  'backups.places': 'admin',
  'continuations.find-session': 'own user',
  'backups.run': 'admin',
  'problems.list': 'admin',
  'damage.list': 'admin',
  'damage.repair': 'admin',
  'damage.accept': 'admin',
  'upgrade-copies.list': 'read',
  'upgrade-copies.remove': 'admin',
  'doctor.proxy': 'own user',
  'doctor.verify': 'admin',
  'doctor.rebuild': 'admin',
  'doctor.redate': 'admin',
  'doctor.workers': 'own user',
}

const id = 'a'.repeat(26)
const message = `${id}-${'a'.repeat(13)}`
/** A right value for every field that some method needs. */
const values: Record<string, unknown> = {
  conversation: id,
  person: `did:key:z6Mk${'A'.repeat(44)}`,
  who: 'bob@example.org',
  id,
  message,
  unit: `${message}-0`,
  note: id,
  node: id,
  url: 'http://127.0.0.1:1',
  import: id,
  session: id,
  pairing: id,
  token: id,
  domain: 'example.org',
  host: 'example.org',
  rule: 'block',
  provider: 'relay',
  csv: '',
  chat: id,
  members: [],
  verified: true,
  circle: id,
  report: id,
  project: id,
  share: id,
  post: id,
  index: 0,
  role: 'member',
  answer: 'granted',
  tool: 'search',
  ticket: 'A'.repeat(43),
  fingerprint: '1234 5678 9012',
  blob: `bafkrei${'a'.repeat(52)}`,
  secret: 'A'.repeat(43),
  challenge: 'A'.repeat(43),
  signature: 'A'.repeat(86),
  did: `did:key:z6Mk${'A'.repeat(44)}`,
  device: `did:key:z6Mk${'A'.repeat(44)}`,
  refreshToken: `${id}.1.${'A'.repeat(43)}`,
  encryption: 'A'.repeat(43),
  kind: 'phone',
  capabilities: ['read'],
  target: id,
  scope: { recent: 1 },
  tag: 'tag',
  peer: 'A'.repeat(22),
  caret: null,
  sdp: 'v=0',
  ice: [{ candidate: '' }],
  text: 'text',
  q: 'word',
  name: 'name',
  path: '/nowhere',
  paths: ['/nowhere'],
  cold: true,
  on: true,
  folder: null,
  every: 24,
  keep: 3,
  quota: 1_000_000,
  phrase: 'word '.repeat(24).trim(),
  current: 'passphrase',
  next: 'passphrase',
}
/** Values of fields that another method has by the same name, in another form. */
const special: Record<string, Record<string, unknown>> = {
  'agents.continue': { program: 'codex' },
  'projects.activity': { until: 0 },
  'pairings.backup-key': { key: 'A'.repeat(43) },
  'servers.manage': { action: 'pairings.list', input: '{}' },
  'computers.remember': { remembered: false },
  'connection.set-lan-access': { open: false },
  'agents.brief': { folder: '/', session: undefined },
  'damage.accept': { total: 0 },
  'agents.set-up': { target: 'codex', folder: undefined },
  'uploads.allow': { assistants: true },
  'tokens.pair': { key: 'a'.repeat(64) },
  'connectors.find': { number: '1234 5678' },
  'connectors.answer': { number: '1234 5678', approve: true },
  'library.save-retold': { messages: [{ role: 'user', text: 'Hello' }], retoldBy: 'Claude' },
  'extension.missing-files': { import: 'a'.repeat(26), pointers: [] },
  'extension.versions': { version: '0.9.0' },
  'extension.report': { site: 'claude', stopped: 'challenge' },
  'auth.session': { challenge: 'A'.repeat(64) },
  'devices.review': { later: 'ask' },
  'hosting.check-code': { code: 'code' },
  'hosting.sign-up': { code: 'code' },
  'servers.set-address': { url: 'https://node.example' },
  'account.succeed': { keep: [] },
  'first-run.prove': { passphrase: 'passphrase' },
  'push.subscribe': {
    endpoint: 'https://push.example/1',
    p256dh: 'A'.repeat(87),
    auth: 'A'.repeat(22),
    titles: { message: 'a', call: 'b', reply: 'c' },
  },
  'circles.set-notifications': { level: 'none' },
  'chats.file': { message: id },
  'chats.react': { message: id, emoji: '👍' },
  'chats.position': { message: id },
  'chats.set-position': { message: id, index: 0 },
  'chats.edit': { message: id },
  'chats.delete-message': { message: id },
  'invites.dismiss': { id: values.did },
  'delta-chat.rename': { id: values.did },
  'delta-chat.remove': { id: values.did },
  'delta-chat.reinvite': { id: values.did },
  'delta-chat.revoke-device': { device: values.did },
  'delta-chat.set-phone': { id: values.did },
  'delta-chat.revoke-phone': { id: values.did },
  'shares.invite-file': { link: 'link' },
  'web-links.set-host': { url: null },
  'web-links.answer': { text: 'text' },
  'web-links.open': { link: 'link' },
  'web-links.reply': { link: 'link', name: 'name', text: 'text' },
  'nodes.join': { link: 'link' },
  'uploads.changes': { since: 0 },
  'help-offers.answer': { id: values.did, accept: true },
  'calls.offer': { peer: values.did },
  'calls.poll': { peer: values.did },
  'conversations.outcomes': { conversations: [id] },
  'offers.skip': { conversations: [id] },
  'projects.resolve': { folder: '/code' },
  'projects.merge': { into: id },
  'export.selection': { conversations: [id] },
  'stars.add': { target: `${id}-${'a'.repeat(13)}` },
  'stars.remove': { target: `${id}-${'a'.repeat(13)}` },
  'projects.move': { conversations: [id] },
  'conversations.tag': { conversations: [id], tag: 'x' },
  'conversations.archive': { conversations: [id] },
  'conversations.delete-many': { conversations: [id] },
  'saved-searches.save': { name: 'x', q: 'x' },
  'saved-searches.update': { search: id },
  'saved-searches.delete': { search: id },
  'projects.answer': { question: id, private: true },
  'projects.set-private': { conversations: [id], private: true },
  'shares.of-conversations': { conversations: [id] },
  'shares.describe-parts': { items: [id] },
  'conversations.remains': { conversations: [id] },
  'shares.set-words': { words: ['secret'] },
  'models.install': { model: 'names' },
  'models.remove': { model: 'names' },
  'models.decline': { model: 'names' },
  'drafts.get': { place: 'share' },
  'drafts.set': { place: 'share' },
  'live.subscribe': { stream: id, subscription: 'one', route: 'GET /api/v1/status' },
  'live.flush': { stream: id, marker: 'one' },
  'live.unsubscribe': { stream: id, subscription: 'one' },
  'watching.set': { kind: 'exports' },
}
const form = '--b\r\nContent-Disposition: form-data; name="files"; filename="a"\r\n\r\nbytes\r\n--b--\r\n'
function requestFor(name: string, method: Method) {
  const needed = Object.entries(method.input.shape)
    .filter(([, type]) => !type.safeParse(undefined).success)
    .map(([field]) => field)
  const request = toRequest(method, Object.fromEntries(needed.map((field) => [field, special[name]?.[field] ?? values[field]])))
  const body = method.kind === 'upload' ? Buffer.from('bytes') : method.kind === 'files' ? form : request.body
  const headers = method.kind === 'files' ? { 'content-type': 'multipart/form-data; boundary=b' } : {}
  return { path: request.target, options: { method: request.verb, headers, ...(body === undefined ? {} : { body }) } }
}

/** Says who is connected, to those who may read. */
const who: LiveChannel = {
  type: 'who',
  capability: 'read',
  open: (link) => ({ receive: () => link.send({ account: link.caller.account }) }),
}

let server: HttpServer
beforeAll(async () => {
  server = await startHttpServer({ live: [who] })
})
afterAll(() => server[Symbol.asyncDispose]())

describe('API access control', () => {
  it('is specified for every API method in this test file’s table of permitted callers', () => {
    expect(Object.keys(table).sort()).toEqual(Object.keys(api).sort())
  })

  it.each(Object.entries<Method>(api))(
    'admits only permitted callers to the API method %s, each to their own account, and answers others 401 or 403',
    async (name, method) => {
      const { path, options } = requestFor(name, method)
      const who = table[name]
      const [a, b] = server.accounts
      if (!a || !b) throw new Error('two accounts are needed')
      const reachedBy = async (answer: Promise<{ status: number; text: string }>) => {
        const { status, text } = await answer
        if (status !== 200) return status
        const reached = JSON.parse(text.slice(text.indexOf('{'))) as { account: string | null }
        return reached.account
      }
      const session = async (account: typeof a, granted: readonly Capability[]) =>
        reachedBy(server.ask(path, { ...options, token: (await server.signIn(account, granted)).accessToken }))
      const aboutNode = method.scope === 'node'

      // Nobody, and somebody with a token that is none.
      const open = who === 'anyone'
      expect(await reachedBy(server.ask(path, options))).toBe(open ? null : 401)
      expect(await reachedBy(server.ask(path, { ...options, token: 'a.b.c' }))).toBe(open ? null : 401)

      // A session of A reaches A, one of B reaches B, and nothing in the request can change that.
      const header = { ...options.headers, 'vivim-account': b }
      for (const account of [a, b]) {
        const full = await session(account, capabilities)
        expect(full).toBe(who === 'own user' ? 403 : open ? null : account)
      }
      const { accessToken } = await server.signIn(a)
      expect(await reachedBy(server.ask(path, { ...options, token: accessToken, headers: header }))).toBe(
        who === 'own user' ? 403 : open ? null : a,
      )

      // With each capability alone, and with none.
      for (const granted of [[], ...capabilities.map((one) => [one])] as Capability[][]) {
        const may = open || who === 'any session' || granted.some((one) => one === who)
        expect(await session(a, granted), `with ${granted}`).toBe(may ? (open ? null : a) : 403)
      }

      // A device, by what its grant gives at this moment: taken back, it is nobody, with a token in time or not.
      const key = generateKeyPairSync('ed25519').privateKey
      const device = await server.signInDevice(a, ['read', 'write', 'share'], key)
      const asDevice = () => reachedBy(server.ask(path, { ...options, headers: header, token: device.accessToken }))
      const deviceMay = who === 'any session' || who === 'read' || who === 'write' || who === 'share'
      const refused = open ? null : 403
      expect(await asDevice()).toBe(deviceMay ? a : refused)
      server.grants.set(device.device, [])
      expect(await asDevice()).toBe(who === 'any session' ? a : refused)
      server.grants.delete(device.device)
      expect(await asDevice()).toBe(open ? null : 401)

      // A session that has ended.
      const ended = await server.signIn(a)
      await server.sessions.end(a, ended.session)
      expect(await reachedBy(server.ask(path, { ...options, token: ended.accessToken }))).toBe(open ? null : 401)

      // A token that is too old.
      const old = await server.signIn(a)
      server.clock.advance(tokenLifetime)
      expect(await reachedBy(server.ask(path, { ...options, token: old.accessToken }))).toBe(open ? null : 401)

      // The node's own user, who must say which account where there are several.
      expect(await reachedBy(server.askLocal(path, { ...options, headers: header }))).toBe(aboutNode ? null : b)
      expect(await reachedBy(server.askLocal(path, options))).toBe(aboutNode ? null : 400)
      expect(
        await reachedBy(
          server.askLocal(path, { ...options, headers: { ...options.headers, 'vivim-account': server.nodeKey.did } }),
        ),
      ).toBe(aboutNode ? null : 404)

      // Other verbs on the same address are no way in.
      const verbs = new Set(
        Object.values<Method>(api)
          .filter((other) => addressOf(other).path === addressOf(method).path)
          .map((other) => addressOf(other).verb as string),
      )
      const openAddress = Object.values<Method>(api).some(
        (other) => other.callers === 'open' && addressOf(other).path === addressOf(method).path,
      )
      for (const verb of ['PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'].filter((one) => !verbs.has(one))) {
        const { status } = await server.ask(path, { method: verb })
        expect(status, verb).toBe(openAddress ? 405 : 401)
      }
    },
  )

  it('lets only a valid session with the read capability use the WebSocket, and only for its own account', async () => {
    const [a, b] = server.accounts
    if (!a || !b) throw new Error('two accounts are needed')
    /** As whom a token is connected; a code where it is not, or may not say anything. */
    const reached = async (token?: string): Promise<string> => {
      try {
        using live = await openLive(server.port, { ...(token === undefined ? {} : { token }), headers: { 'vivim-account': b } })
        live.send('who', {})
        const { payload } = await live.next()
        return payload.account ?? payload.code
      } catch (error) {
        return (error as { code: string }).code
      }
    }
    const granted = async (...list: Capability[]) => (await server.signIn(a, list)).accessToken
    expect(await reached()).toBe('unauthenticated')
    expect(await reached('a.b.c')).toBe('unauthenticated')
    for (const one of capabilities) expect(await reached(await granted(one)), one).toBe(one === 'read' ? a : 'forbidden')
    expect(await reached(await granted())).toBe('forbidden')
    expect(await reached((await server.signIn(b)).accessToken)).toBe(b)

    const device = await server.signInDevice(a, ['read'])
    expect(await reached(device.accessToken)).toBe(a)
    server.grants.set(device.device, [])
    expect(await reached(device.accessToken)).toBe('forbidden')
    server.grants.delete(device.device)
    expect(await reached(device.accessToken)).toBe('session-expired')

    const ended = await server.signIn(a)
    await server.sessions.end(a, ended.session)
    expect(await reached(ended.accessToken)).toBe('session-expired')
    const old = await granted('read')
    server.clock.advance(tokenLifetime)
    expect(await reached(old)).toBe('unauthenticated')
    // The local socket accepts no WebSocket connections.
    const upgrade = { 'connection': 'Upgrade', 'upgrade': 'websocket', 'sec-websocket-version': '13', 'vivim-account': a }
    expect((await server.askLocal(livePath, { headers: { ...upgrade, 'sec-websocket-key': 'A'.repeat(22) } })).status).toBe(404)
  })

  // Public routes give every caller the same response.
  it.each(Object.entries(openRoutes))(
    'gives the same response on the public route %s with no token, an invalid token or any account’s token',
    async (_name, { path }) => {
      const [a, b] = server.accounts
      if (!a || !b) throw new Error('two accounts are needed')
      const of = path.replace('{did}', a)
      const tokens = [undefined, 'a.b.c', (await server.signIn(a)).accessToken, (await server.signIn(b)).accessToken]
      const answers = await Promise.all(tokens.map((token) => server.ask(of, token === undefined ? {} : { token })))
      // Metrics change with each request.
      const seen = answers.map(({ status, text }) => ({ status, text: path === openRoutes.metrics.path ? '' : text }))
      expect(new Set(seen.map((one) => JSON.stringify(one))).size).toBe(1)
      for (const { text } of answers) expect(text).not.toContain(b)
    },
  )
})
