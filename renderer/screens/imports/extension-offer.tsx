import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { useIsTouch } from '../../components/hooks/use-media.ts'
import { lacksExtension, useSources } from '../../queries/library/sources.ts'

/** Offers the browser extension to someone who has imported chats, so that they need no further export. */
export function ExtensionOffer() {
  const text = useText()
  const [{ declinedExtension }] = usePreference()
  const applies = lacksExtension(useSources().data)
  if (useIsTouch() || !applies || declinedExtension) return null
  return (
    <p>
      {text('imports.extension.offer')} <Link href="/import/extension">{text('imports.extension.get')}</Link>
    </p>
  )
}
