import type { fileLanguages } from '../contract/social/share-file.ts'
import ar from '../view/messages/ar.json' with { type: 'json' }
import de from '../view/messages/de.json' with { type: 'json' }
import en from '../view/messages/en.json' with { type: 'json' }
import es from '../view/messages/es.json' with { type: 'json' }
import ja from '../view/messages/ja.json' with { type: 'json' }

export type PageLanguage = (typeof fileLanguages)[number]

export const pageMessages: Readonly<Record<PageLanguage, typeof en>> = { ar, de, en, es, ja }
