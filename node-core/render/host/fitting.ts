/**
 * Keeps pictures and long words within a phone's width, on a page that takes no class, style or `width`. Two things still work there:
 * an SVG that has only a `viewBox` is as wide as the page, and a `pre` element scrolls sideways.
 */
import { imageDimensionsFromData } from 'image-dimensions'
import { mapAroundPlaceholders } from '../limits.ts'
import { escapeForHost } from './escape.ts'

/** In pixels. What a quotation or a list leaves of a screen of 390 pixels. */
export const PHONE_WIDTH = 296
/** A drawing that would have to shrink further scrolls instead. */
const LEAST_SCALE = 0.7
/** A photo that is narrower than this would be blurred at the width of a desktop's page. */
const LARGE_PHOTO = 640
/** A white background for each drawing, because an image cannot follow the page's theme. */
const PAPER = '<style>:root{background:#fff}</style>'
const SVG_URL = 'data:image/svg+xml,'

const sizeAttributes = (width: number, height: number, scale: number): string =>
  ` width='${Math.round(width * scale)}' height='${Math.ceil(height * scale)}'`

/** `url` is a data URL. Its base64 stays intact, so that the upload holds the photo only once. */
export function fittedPhoto(url: string, bytes: Uint8Array): string {
  // A wrong ratio, as of a photo that is rotated by its Exif data, only leaves margins.
  const { width, height } = imageDimensionsFromData(bytes) ?? { width: LARGE_PHOTO, height: LARGE_PHOTO }
  if (Math.max(width, height) <= PHONE_WIDTH) return url
  const size = width < LARGE_PHOTO ? sizeAttributes(width, height, Math.min(1, PHONE_WIDTH / width)) : ''
  const svg = `<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 ${width} ${height}'${size}>`
  return `${SVG_URL}${encodeURIComponent(`${svg}<image width='100%' height='100%' href='`)}${url}${encodeURIComponent("'/></svg>")}`
}

export const isDrawing = (url: string): boolean => url.startsWith(SVG_URL)

/** `url` is an `SvgImage`'s, whose root has a `width`, a `height` and a `viewBox`. */
export function fittedDrawing(url: string, alt: string): string {
  let isWide = false
  const markup = decodeURIComponent(url.slice(SVG_URL.length)).replace(/^[^>]*>/, (root) => {
    const [width, height] = ['width', 'height'].map((name) => Number(new RegExp(` ${name}="([\\d.]+)"`).exec(root)?.[1]))
    if (!width || !height || width <= PHONE_WIDTH) return root + PAPER
    isWide = width * LEAST_SCALE > PHONE_WIDTH
    const size = sizeAttributes(width, height, Math.max(LEAST_SCALE, PHONE_WIDTH / width))
    return `${root.replaceAll(/ (?:width|height)="[^"]*"/g, '').slice(0, -1)}${size}>${PAPER}`
  })
  const image = `<img alt="${escapeForHost(alt)}" src="${SVG_URL}${encodeURIComponent(markup)}">`
  return isWide ? `<pre>${image}</pre>` : image
}

/** Scripts without spaces break anywhere, and a break would change the shapes of Arabic letters. */
const unbreakable =
  /[^\s\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Arabic}\p{Emoji_Presentation}\u200d]{21,}/gu
const piece = /(?:\P{M}\p{M}*){1,10}|\p{M}+/gu

/** Escapes text, and lets the browser break long words and addresses. */
export const breakable = (text: string): string =>
  mapAroundPlaceholders(text, (part) =>
    part
      .replaceAll('\0', '')
      .replaceAll(unbreakable, (word) => word.match(piece)?.join('\0') ?? word)
      .split('\0')
      .map(escapeForHost)
      .join('<wbr>'),
  )
