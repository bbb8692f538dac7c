import { useText } from '../../app/language/language.tsx'
import { Page } from '../../components/parts.tsx'
import { NeedsProfile } from '../../components/social/people/needs-profile.tsx'
import { ProfileForm } from '../../components/social/people/profile-form.tsx'
import { useProfile } from '../../queries/social.ts'

export function ProfileSection() {
  const text = useText()
  const profile = useProfile().data?.profile
  return (
    <Page title={text('settings.profile')} lead={text('settings.profile.lead')}>
      <NeedsProfile>{profile && <ProfileForm profile={profile} />}</NeedsProfile>
    </Page>
  )
}
