/** Settings sections in display order, used by navigation, the palette and routes. */
import {
  Archive,
  CloudOff,
  Flag,
  HardDrive,
  HeartPulse,
  KeyRound,
  Languages,
  Laptop,
  LogIn,
  type LucideIcon,
  MonitorSmartphone,
  Network,
  Phone,
  Plug,
  Server,
  ShieldCheck,
  SlidersHorizontal,
  SunMoon,
} from 'lucide-react'
import type { Host } from '../../app/host.ts'
import type { MessageId } from '../../messages/shape.ts'

export const sectionIds = [
  'status',
  'storage',
  'backup',
  'keys',
  'devices',
  'network',
  'sessions',
  'api',
  'offline',
  'privacy',
  'presence',
  'moderation',
  'hosting',
  'appearance',
  'language',
  'computer',
  'advanced',
] as const
export type SectionId = (typeof sectionIds)[number]

/** Each section's label and icon. */
export const sections: Readonly<Record<SectionId, { name: MessageId; icon: LucideIcon }>> = {
  status: { name: 'settings.status', icon: HeartPulse },
  storage: { name: 'settings.storage', icon: HardDrive },
  backup: { name: 'settings.backup', icon: Archive },
  keys: { name: 'settings.keys', icon: KeyRound },
  devices: { name: 'settings.devices', icon: MonitorSmartphone },
  network: { name: 'social.nav.network', icon: Network },
  sessions: { name: 'settings.sessions', icon: LogIn },
  api: { name: 'tokens.title', icon: Plug },
  offline: { name: 'settings.offline', icon: CloudOff },
  privacy: { name: 'settings.privacy', icon: ShieldCheck },
  presence: { name: 'realtime.settings', icon: Phone },
  moderation: { name: 'social.moderation', icon: Flag },
  hosting: { name: 'hosting.title', icon: Server },
  appearance: { name: 'settings.appearance', icon: SunMoon },
  language: { name: 'settings.language', icon: Languages },
  computer: { name: 'computer.title', icon: Laptop },
  advanced: { name: 'settings.advanced', icon: SlidersHorizontal },
}

/** The sections available on this host. */
export const sectionIdsFor = ({ offers }: Pick<Host, 'offers'>): readonly SectionId[] =>
  sectionIds.filter((id) => id !== 'computer' || offers('computer.get'))

export const isSection = (text: string | undefined): text is SectionId => sectionIds.some((id) => id === text)
