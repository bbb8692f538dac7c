import {
  Archive,
  Bell,
  type LucideIcon,
  MonitorSmartphone,
  Network,
  ShieldCheck,
  SlidersHorizontal,
  UserRound,
} from 'lucide-react'
import type { MessageId } from '../../messages/shape.ts'
import type { SectionId } from './sections.ts'

interface Group {
  readonly name: MessageId
  readonly icon: LucideIcon
  readonly pages: readonly [SectionId, ...SectionId[]]
}

/** The entries of the Settings list, in the order that a new user needs them. A group's pages are its tabs. */
export const groups: readonly Group[] = [
  { name: 'settings.group.you', icon: UserRound, pages: ['profile', 'appearance', 'language'] },
  { name: 'social.nav.notifications', icon: Bell, pages: ['notifications', 'presence'] },
  { name: 'social.nav.network', icon: Network, pages: ['network'] },
  { name: 'settings.devices', icon: MonitorSmartphone, pages: ['devices', 'sessions', 'offline', 'computer'] },
  { name: 'settings.privacy', icon: ShieldCheck, pages: ['privacy', 'moderation'] },
  { name: 'settings.group.data', icon: Archive, pages: ['backup', 'keys', 'storage'] },
  { name: 'settings.advanced', icon: SlidersHorizontal, pages: ['status', 'api', 'hosting', 'advanced'] },
]
