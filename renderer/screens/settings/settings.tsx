import { type ComponentType, lazy } from 'react'
import { Link } from 'wouter'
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
import { groups } from './groups.ts'
import { HostingSection } from './hosting.tsx'
import { KeysSection } from './keys/keys.tsx'
import { LanguageSection } from './language.tsx'
import { ModerationSection } from './moderation.tsx'
import { NotificationsSection } from './notifications.tsx'
import { PresenceSection } from './presence.tsx'
import { PrivacySection } from './privacy.tsx'
import { ProfileSection } from './profile.tsx'
import { isSection, type SectionId, sectionIdsFor, sections } from './sections.ts'
import css from './settings.module.css'
import { StatusSection } from './status.tsx'

const screens: Readonly<Record<SectionId, ComponentType>> = {
  profile: ProfileSection,
  notifications: NotificationsSection,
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

/** The settings screen. Phones show either the list or one group. */
export default function Settings({ section }: { section: string | undefined }) {
  const text = useText()
  const host = useHost()
  const narrow = useMedia('(max-width: 44rem)')
  const chosen = isSection(section) ? section : undefined
  const shown = chosen ?? 'profile'
  const group = groups.find(({ pages }) => pages.includes(shown))
  const tabs = sectionIdsFor(host).filter((id) => group?.pages.includes(id))
  const list = (
    <SectionList
      name={text('settings.sections')}
      links={groups.map((one) => ({
        to: `/settings/${one.pages[0]}`,
        name: text(one.name),
        icon: one.icon,
        current: one === group && !narrow,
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
      <div className={css.group}>
        {group && tabs.length > 1 && (
          <nav className={css.tabs} aria-label={text(group.name)}>
            {tabs.map((id) => (
              <Link key={id} href={`/settings/${id}`} aria-current={id === shown ? 'page' : undefined}>
                {text(sections[id].name)}
              </Link>
            ))}
          </nav>
        )}
        {/* The key resets form state between sections. */}
        <Section key={shown} />
      </div>
    </Sections>
  )
}
