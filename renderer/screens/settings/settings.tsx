import { type ComponentType, lazy } from 'react'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { SectionList, Sections, SectionsAlone } from '../../components/sections.tsx'
import { AdvancedSection } from './advanced.tsx'
import { AppearanceSection } from './appearance.tsx'
import { BackupSection } from './data/backup.tsx'
import { OfflineSection } from './data/offline.tsx'
import { StorageSection } from './data/storage.tsx'
import { ComputerSection } from './desktop/computer.tsx'
import { DevicesSection } from './devices/devices.tsx'
import { SessionsSection } from './devices/sessions.tsx'
import { TokensSection } from './devices/tokens.tsx'
import { HostingSection } from './hosting.tsx'
import { KeysSection } from './keys/keys.tsx'
import { LanguageSection } from './language.tsx'
import { ModerationSection } from './moderation.tsx'
import { PresenceSection } from './presence.tsx'
import { PrivacySection } from './privacy.tsx'
import { isSection, type SectionId, sectionIdsFor, sections } from './sections.ts'
import { StatusSection } from './status.tsx'

const screens: Readonly<Record<SectionId, ComponentType>> = {
  status: StatusSection,
  storage: StorageSection,
  backup: BackupSection,
  keys: KeysSection,
  devices: DevicesSection,
  network: lazy(() => import('../network/network.tsx')),
  sessions: SessionsSection,
  api: TokensSection,
  offline: OfflineSection,
  privacy: PrivacySection,
  presence: PresenceSection,
  moderation: ModerationSection,
  hosting: HostingSection,
  appearance: AppearanceSection,
  language: LanguageSection,
  computer: ComputerSection,
  advanced: AdvancedSection,
}

/** The settings screen. Phones show either the list or one section. */
export default function Settings({ section }: { section: string | undefined }) {
  const text = useText()
  const host = useHost()
  const narrow = useMedia('(max-width: 44rem)')
  const chosen = isSection(section) ? section : undefined
  const shown = chosen ?? 'status'
  const list = (
    <SectionList
      name={text('settings.sections')}
      links={sectionIdsFor(host).map((id) => ({
        to: `/settings/${id}`,
        name: text(sections[id].name),
        icon: sections[id].icon,
        current: id === shown && !narrow,
      }))}
    />
  )
  if (narrow && !chosen)
    return (
      <SectionsAlone>
        <h1>{text('app.settings')}</h1>
        {list}
      </SectionsAlone>
    )
  const Section = screens[shown]
  return (
    <Sections>
      {narrow ? <BackLink to="/settings" name={text('app.settings')} /> : list}
      {/* The key resets form state between sections. */}
      <Section key={shown} />
    </Sections>
  )
}
