import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Page, PageSection } from '../../components/parts.tsx'
import { useHostRead } from '../../queries/host.ts'
import { PresenceSection } from './presence.tsx'
import { PushSettings } from './push.tsx'

const settingsOf = {
  details: { quiet: false, details: true },
  plain: { quiet: false, details: false },
  none: { quiet: true, details: false },
}

/** The desktop app's system notifications, or a browser's Web Push. */
export function NotificationsSection() {
  const text = useText()
  const host = useHost()
  return (
    <Page title={text('social.nav.notifications')}>
      {host.offers('notifications.get') ? <NotificationForm /> : <PushSettings />}
      <PresenceSection />
    </Page>
  )
}

function NotificationForm() {
  const text = useText()
  const host = useHost()
  const { data, error, refetch } = useHostRead('notifications.get')
  return (
    <PageSection title={text('settings.notices')}>
      {data && (
        <Choice
          label={text('settings.notices')}
          quiet
          value={data.quiet ? 'none' : data.details ? 'details' : 'plain'}
          save={(_, value) => host.call('notifications.set', settingsOf[value]).finally(refetch)}
          options={[
            { value: 'plain', label: text('settings.notices.plain'), more: text('settings.notices.plain.more') },
            { value: 'details', label: text('settings.notices.details'), more: text('settings.notices.details.more') },
            { value: 'none', label: text('settings.notices.none'), more: text('settings.notices.none.more') },
          ]}
        />
      )}
      <ErrorNotice error={error} />
    </PageSection>
  )
}
