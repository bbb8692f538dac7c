import type { ComponentProps } from 'react'
import { useText } from '../../app/language/language.tsx'
import { ShareButton } from '../../components/social/sharing/share-button.tsx'
import { PasteForm } from './paste-form.tsx'

/** The paste form with a Share button for its result. The share dialog uses the plain form. */
export function PasteAndShare(props: Omit<ComponentProps<typeof PasteForm>, 'actions'>) {
  const text = useText()
  return <PasteForm {...props} actions={(id) => <ShareButton label={text('social.share')} source={{ items: [id] }} />} />
}
