import type { SectionId } from './sections.ts'

/** The starts of the ids of each section's messages, by which Ctrl K finds the section. */
const prefixes: Partial<Record<SectionId, readonly string[]>> = {
  profile: ['settings.profile', 'social.profile'],
  appearance: ['settings.appearance'],
  language: ['settings.language'],
  notifications: ['settings.notices', 'push.title'],
  presence: ['realtime.audience', 'realtime.status', 'realtime.calls.enabled'],
  network: ['social.mode', 'mail.relay', 'mail.turn-', 'address.title', 'tunnel.provider', 'friends.advanced'],
  devices: ['devices.add', 'devices.network', 'nodes.add', 'nodes.title', 'delta.pair'],
  sessions: ['settings.sessions', 'settings.link', 'settings.leave'],
  offline: ['settings.offline'],
  computer: ['computer.', 'settings.capture', 'settings.spelling', 'settings.updates'],
  privacy: ['settings.privacy', 'redaction.words', 'redaction.model'],
  calls: ['realtime.calls.relayOnly'],
  moderation: ['social.moderation', 'social.domain', 'social.report', 'social.retention'],
  backup: ['settings.backup'],
  keys: ['settings.keys', 'settings.locks'],
  storage: ['settings.storage', 'settings.export', 'settings.delete', 'settings.maintenance', 'received.title'],
  status: ['settings.status'],
  api: ['tokens.', 'agents.', 'recall.brief', 'readers.reads'],
  hosting: ['hosting.accounts', 'hosting.invites'],
  advanced: ['settings.advanced'],
}
/** Anything longer, or with a full stop or a placeholder, is an explanation rather than a setting's name. */
const isLabel = (text: unknown): text is string => typeof text === 'string' && text.length <= 60 && !/[{<]|[.。…]$/.test(text)

/** The names of a section's settings, shortest first. */
export const labelsOf = (section: SectionId, messages: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(messages)
    .filter((id) => prefixes[section]?.some((prefix) => id.startsWith(prefix)))
    .map((id) => messages[id])
    .filter(isLabel)
    .sort((a, b) => a.length - b.length)
