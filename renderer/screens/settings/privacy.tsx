import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { Page } from '../../components/parts.tsx'
import { ModelSettings } from '../../components/social/sharing/model-installation.tsx'
import { ModerationSection } from './moderation.tsx'
import { CallPrivacySection } from './presence.tsx'
import { RedactedWords } from './redacted-words.tsx'

export function PrivacySection() {
  const text = useText()
  return (
    <Page title={text('settings.privacy')} lead={<Link href="/help#help-privacy">{text('help.privacy')}</Link>}>
      <RedactedWords />
      <ModelSettings id="names" />
      <ModelSettings id="search" />
      <CallPrivacySection />
      <ModerationSection />
    </Page>
  )
}
