/**
 * Parses Gemini activity titles: a localized verb and the prompt. Verbs that are not listed here are
 * inferred from the whole log.
 */

/** Verbs, followed by a space and the prompt. */
const turnVerbs = [
  'Prompted',
  'Branched',
  'Answered',
  'Asked',
  'Submitted query',
  'Said',
  'Submitted prompt',
  'Imported prompt',
  'Added chat from link',
  'Hiciste la petición',
  'Υποβλήθηκε το ερώτημα',
]

/** Non-English prefixes, followed by a colon and the prompt. */
const turnNouns = [
  // German, French, Spanish, Italian, Portuguese, Dutch
  'Eingegebener Prompt',
  'Gesendeter Prompt',
  'Prompt eingegeben',
  'Gefragt',
  'Abzweigung erstellt',
  'Prompt envoyé',
  'Prompt saisi',
  'Requête envoyée',
  'Requête saisie',
  'Invite envoyée',
  'Vous avez demandé',
  'Question posée',
  'Prompt enviado',
  'Prompt introducido',
  'Petición enviada',
  'Petición',
  'Se ha preguntado',
  'Preguntaste',
  'Consulta enviada',
  'Instrucción enviada',
  'Indicación enviada',
  'Prompt inviato',
  'Prompt inserito',
  'Richiesta inviata',
  'Hai chiesto',
  'Comando enviado',
  'Comando inserido',
  'Pedido enviado',
  'Consulta',
  'Pergunta enviada',
  'Solicitação enviada',
  'Ingevoerde prompt',
  'Prompt ingevoerd',
  'Verzonden prompt',
  'Gevraagd',
  // Polish, Czech, Swedish, Danish, Norwegian, Finnish, Turkish, Hungarian, Romanian
  'Prompt',
  'Wpisany prompt',
  'Wysłany prompt',
  'Zapytanie',
  'Zadaný prompt',
  'Zadaná výzva',
  'Výzva',
  'Angav prompten',
  'Prompt angiven',
  'Sendt prompt',
  'Indtastet prompt',
  'Angitt prompt',
  'Kehote',
  'Annettu kehote',
  'İstem',
  'Girilen istem',
  'Gönderilen istem',
  'Prompt megadva',
  'Solicitare',
  // Russian, Ukrainian, Greek
  'Запрос',
  'Отправлен запрос',
  'Введен запрос',
  'Введён запрос',
  'Запит',
  'Надіслано запит',
  'Введений запит',
  'Προτροπή',
  // Arabic, Hebrew, Hindi, Thai, Vietnamese, Indonesian
  'الطلب',
  'تم إدخال الطلب',
  'طلب',
  'الأمر',
  'הנחיה',
  'הוזנה הנחיה',
  'प्रॉम्प्ट',
  'พรอมต์',
  'Câu lệnh',
  'Đã nhập câu lệnh',
  'Perintah',
  'Mengirim perintah',
  // Japanese, Korean, Chinese
  '送信したメッセージ',
  '送信したプロンプト',
  '入力したプロンプト',
  'プロンプト',
  '입력한 프롬프트',
  '프롬프트',
  '보낸 메시지',
  '输入的提示',
  '提示',
  '提示词',
  '已发送提示',
  '您的提问',
  '已输入提示',
  '輸入的提示',
  '提示詞',
  '輸入的提示詞',
  '已傳送提示',
]

/** Verbs for other activity, such as feedback, draft selection, app use and image creation. */
const otherVerbs = [
  'Gave feedback',
  'Selected draft',
  'Used',
  'Created',
  'Added',
  'Viewed',
  'Visited',
  'Deleted',
  'Cleared',
  'Selected',
  'Shared',
  'Feedback gegeben',
  'Entwurf ausgewählt',
  'Verwendet',
  'Erstellt',
  'Hinzugefügt',
  'Commentaires envoyés',
  'Avis envoyé',
  'Brouillon sélectionné',
  'Utilisation de',
  'Création de',
  'Comentarios enviados',
  'Borrador seleccionado',
  'Se ha usado',
  'Se ha creado',
  'Has usado',
  'Feedback inviato',
  'Bozza selezionata',
  'Hai utilizzato',
  'Hai creato',
  'Feedback enviado',
  'Rascunho selecionado',
  'Usou',
  'Criou',
  'Feedback gegeven',
  'Concept geselecteerd',
  'Gebruikt',
  'Gemaakt',
  'フィードバックを送信',
  '下書きを選択',
  '의견 보냄',
  '초안 선택',
  '提供了反馈',
  '已选择草稿',
  'Оставлен отзыв',
  'Выбран черновик',
  'Надіслано відгук',
]

// Longest first, so that a prefix cannot shadow a longer verb.
const oneOf = (verbs: readonly string[]) =>
  [...verbs]
    .sort((a, b) => b.length - a.length)
    .map(RegExp.escape)
    .join('|')
const spaced = new RegExp(`^\\s*(?:${oneOf(turnVerbs)})(?:\\s*[:：]\\s*|\\s+|$)`, 'u')
// Require the colon, because a prompt may start with one of these words.
const coloned = new RegExp(`^\\s*(?:${oneOf(turnNouns)})\\s*[:：]\\s*`, 'u')
const other = new RegExp(`^\\s*(?:${oneOf(otherVerbs)})(?:\\s|[:：]|$)`, 'u')

/** Extracts the prompt, or returns undefined if the record is not a turn. With an unknown verb, `answered` decides. */
export function readTitle(title: string, answered: boolean): string | undefined {
  for (const pattern of [spaced, coloned]) {
    const match = pattern.exec(title)
    if (match) return title.slice(match[0].length).trim()
  }
  if (other.test(title)) return undefined
  return answered ? title.trim() : undefined
}

/** The name of the document, if the title announces a new canvas. “Gemini Canvas” is the same in every language. */
export function canvasTitle(title: string): string | undefined {
  if (readTitle(title, false) !== undefined) return undefined
  return /^.{0,40}?Gemini\sCanvas(?:\stitled)?(.*)/.exec(title)?.[1]?.trim()
}

/** Infers an unlisted verb: the leading words, up to any colon, that all of several different titles share. */
export function inferVerb(titles: readonly string[]): string | undefined {
  const [first = '', ...others] = new Set(titles)
  let length = first.length
  for (const title of others) while (!title.startsWith(first.slice(0, length))) length--
  const shared = first.slice(0, length)
  const marked = /^.{2,40}?(?:: |[：\u00a0])/.exec(shared)?.[0]
  return others.length >= 2 ? (marked ?? /^.{2,40}\s/.exec(shared)?.[0]) : others.length === 1 ? marked : undefined
}

/** Korean logs put the activity after the prompt. A note on the Gem that was used may follow on another line. */
const knownEnding = /\s?항목을 검색함[ \u00a0]*(?:\n이 채팅에[^\n]*)?\s*$/

/** Infers an unlisted verb that follows the prompt: the last words that all of several different titles share. */
export function inferEnding(titles: readonly string[]): string | undefined {
  const [first = '', ...others] = new Set(titles)
  let shared = first
  for (const title of others) while (!title.endsWith(shared)) shared = shared.slice(1)
  // Without the space, the words could be a polite ending of the prompts themselves.
  return others.length >= 2 ? /\s(?=.*\p{L}{2}).{2,40}$/u.exec(shared)?.[0] : undefined
}

export const hasKnownEnding = (title: string): boolean => knownEnding.test(title)

/** Removes the activity's wording from the end of a title. */
export const withoutEnding = (title: string, inferred: string | undefined): string =>
  (inferred && title.endsWith(inferred) ? title.slice(0, -inferred.length) : title.replace(knownEnding, '')).trimEnd()
