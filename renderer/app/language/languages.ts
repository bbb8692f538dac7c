/** Languages with a complete message catalogue. */

export const languages = ['en', 'es', 'de', 'ar', 'ja'] as const
/** Native names, for the language picker. */
export const languageNames: Readonly<Record<(typeof languages)[number], string>> = {
  en: 'English',
  es: 'Español',
  de: 'Deutsch',
  ar: 'العربية',
  ja: '日本語',
}

/** The first supported language in `wanted`, or English. */
export function matchLanguage(wanted: readonly string[]): (typeof languages)[number] {
  for (const tag of wanted) {
    const primary = tag.toLowerCase().split('-')[0]
    const found = languages.find((language) => language === primary)
    if (found) return found
  }
  return 'en'
}

/** The user's regional locale for dates and numbers, such as “en-GB” for “en”. */
export function regionalOf(language: string, wanted: readonly string[]): string {
  const found = wanted.find((tag) => tag.toLowerCase().split('-')[0] === language)
  try {
    return (found && Intl.getCanonicalLocales(found)[0]) ?? language
  } catch {
    return language // Some systems report invalid locale tags.
  }
}

export const directionOf = (language: string): 'ltr' | 'rtl' => (language === 'ar' ? 'rtl' : 'ltr')
