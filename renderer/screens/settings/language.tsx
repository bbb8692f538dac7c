import { useText } from '../../app/language/language.tsx'
import { languageNames, languages, matchLanguage } from '../../app/language/languages.ts'
import { usePreference } from '../../app/preferences-context.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { SpellingPart } from './desktop/spelling.tsx'
import { Part } from './part.tsx'

/** UI language and spellcheck settings. */
export function LanguageSection() {
  const text = useText()
  const [{ language }, change] = usePreference()
  const system = matchLanguage(navigator.languages)
  return (
    <Part id="language" title={text('settings.language')}>
      <Choice
        quiet
        label={text('settings.language')}
        value={language}
        change={(next) => change({ language: next })}
        options={[
          { value: 'system', label: text('settings.language.system'), more: languageNames[system] },
          ...languages.map((value) => ({ value, label: languageNames[value], lang: value })),
        ]}
      />
      <SpellingPart />
    </Part>
  )
}
