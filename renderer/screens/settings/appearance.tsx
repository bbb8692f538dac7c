import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { Page, PageSection } from '../../components/parts.tsx'
import css from './appearance.module.css'
import { LanguageSection } from './language.tsx'

const themes = ['system', 'light', 'dark'] as const
const sizes = ['usual', 'large', 'larger'] as const
const fonts = ['sans', 'serif'] as const

/** Appearance settings for this browser, applied immediately. */
export function AppearanceSection() {
  const text = useText()
  const [{ theme, textSize, readingFont }, change] = usePreference()
  return (
    <Page title={text('settings.appearance')} lead={text('settings.appearance.lead')}>
      <div className={css.groups}>
        <PageSection title={text('settings.appearance.theme')}>
          <Choice
            quiet
            label={text('settings.appearance.theme')}
            value={theme}
            change={(next) => change({ theme: next })}
            options={themes.map((value) => ({ value, label: text(`settings.appearance.theme.${value}`) }))}
          />
        </PageSection>
        <PageSection title={text('settings.appearance.size')}>
          <Choice
            quiet
            label={text('settings.appearance.size')}
            value={textSize}
            change={(next) => change({ textSize: next })}
            options={sizes.map((value) => ({ value, label: text(`settings.appearance.size.${value}`) }))}
          />
        </PageSection>
        <PageSection title={text('settings.appearance.font')}>
          <Choice
            quiet
            label={text('settings.appearance.font')}
            value={readingFont}
            change={(next) => change({ readingFont: next })}
            options={fonts.map((value) => ({ value, label: text(`settings.appearance.font.${value}`) }))}
          />
        </PageSection>
      </div>
      <p className={css.preview}>{text('settings.appearance.preview.question')}</p>
      <LanguageSection />
    </Page>
  )
}
