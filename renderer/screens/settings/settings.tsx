import { type ComponentType, lazy } from 'react'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { SectionList, Sections, SectionsAlone } from '../../components/sections.tsx'
import { StartAtTop } from '../../components/social/social-page.tsx'
import { AdvancedSection } from './advanced.tsx'
import { AppearanceSection } from './appearance.tsx'
import { BackupSection } from './data/backup.tsx'
import { StorageSection } from './data/storage.tsx'
import { DevicesSection } from './devices/devices.tsx'
import { TokensSection } from './devices/tokens.tsx'
import { NotificationsSection } from './notifications.tsx'
import { type PageId, pageIcons, pageIds, pageOf } from './pages.ts'
import { PrivacySection } from './privacy.tsx'
import { ProfileSection } from './profile.tsx'
import { isSection, sections } from './sections.ts'

const screens: Readonly<Record<PageId, ComponentType>> = {
  profile: ProfileSection,
  notifications: NotificationsSection,
  storage: StorageSection,
  backup: BackupSection,
  devices: DevicesSection,
  network: lazy(() => import('../network/network.tsx')),
  api: TokensSection,
  privacy: PrivacySection,
  appearance: AppearanceSection,
  advanced: AdvancedSection,
}

/** Its steps need a screen of their own. The list marks the page that links to it. */
const ConnectSection = lazy(() => import('./connect/connect.tsx'))

/** The settings screen. Phones show either the list or one page. */
export default function Settings({ section }: { section: string | undefined }) {
  const text = useText()
  const narrow = useMedia('(max-width: 44rem)')
  const chosen = isSection(section) ? section : undefined
  const shown = pageOf(chosen ?? 'profile')
  const list = (
    <SectionList
      name={text('settings.sections')}
      links={pageIds.map((id) => ({
        to: `/settings/${id}`,
        name: text(sections[id].name),
        icon: pageIcons[id],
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
  const Section = chosen === 'connect' ? ConnectSection : screens[shown]
  return (
    <Sections>
      {narrow ? <BackLink to="/settings" name={text('app.settings')} /> : list}
      <StartAtTop key={chosen} />
      <Section />
    </Sections>
  )
}
