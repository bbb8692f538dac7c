/** The HTML around a shared file's page. */
import { hash } from 'node:crypto'
import type { PageLanguage } from '../../../render/language.ts'
import { styles } from '../../../render/styles.ts'

const allow = (source: string): string => `'sha256-${hash('sha256', source, 'base64')}'`
export const escaped = (text: string): string => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`)

/** Everything before the content of `body`. The policy lets the file load nothing, and run no script but `script`. */
export function fileHead(language: PageLanguage, title: string, script?: string): string {
  const scripts = script ? `script-src ${allow(script)}; ` : ''
  return `<!doctype html>
<html data-vivim-share="${script ? 'encrypted' : 'plain'}" lang="${language}" dir="${language === 'ar' ? 'rtl' : 'ltr'}"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src ${allow(styles)}; ${scripts}base-uri 'none'; form-action 'none'">
<meta http-equiv="x-dns-prefetch-control" content="off"><meta name="referrer" content="no-referrer"><meta name="robots" content="noindex">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)} · VIVIM</title><meta property="og:title" content="${escaped(title)}">
<style>${styles}</style></head>
<body>`
}
