/** Finds Japanese and Arabic names, which no capital marks. */
import type { Scan } from '../detect/blocks.ts'
import { matchSpans, type Span } from '../detect/spans.ts'
import { arabicRelative, japaneseRelative, nearby, type Reading } from './context.ts'
import { fold, type Lexicon, setOf } from './lexicon.ts'
import { publicTopic } from './topics.ts'

const kanji = '[一-龯々ヶ]'
const katakana = '[ァ-ヺー・]'
const written = `(?:${kanji}{1,5}(?:[ \u3000]${kanji}{1,3})?|${katakana}{2,16})`
const afterKanji = `(?<!${kanji}|${katakana})`
const statedName = new RegExp(
  `(?:名前は|(?:氏名|名前|患者名|契約者|名義|差出人|担当者?)[:：] ?|氏名[ \u3000])(${written}|[ぁ-ん]{2,4}(?=です))|${afterKanji}(${written})(?=と申します|といいます|と言います)`,
  'dg',
)
const withHonorific = new RegExp(
  `${afterKanji}(${written})(?= ?(?:さん|様|さま|先生|くん|君|ちゃん|部長|課長|社長|医師|係長|主任|店長|先輩|教授|マネージャー|リーダー|コーチ|氏(?!名)))|(?<=[のはと、。\\s])([ぁ-ん]{2,3})(?=ちゃん|くん)`,
  'dg',
)
const afterRelation = new RegExp(
  `(?:${japaneseRelative}|上司|同僚|友人|友達|大家|担任|部下|先輩|後輩|同期|ママ友|親友|元カレ|元カノ|甥|姪|嫁|婚約者)[の、（(「](${written}|[ぁ-ん]{2,3}(?=[はが（(」]))`,
  'dg',
)
/** A name that ends a self-introduction, or stands on a line of its own as a signature or a speaker. */
const standingAlone = new RegExp(
  `${afterKanji}(?<!(?:出身|住まい|場所|実家|先)は)(${written})(?=です|の[母父]|に(?:貸|借|言|相談|謝)|から(?:連絡|電話|借))|(?<=[私僕]は)(${written})|(?<=^|[\\n\\0\\t])(${written})(?=$|[\\n\\0\\t:：])`,
  'dg',
)
const notJapaneseName =
  /^(?:皆|客|奥|神|王|仕|同|模|多|異|一|各|貴|諸|赤|嬢|子|坊|叔[父母]|伯[父母]|[父母兄姉弟妹娘孫嫁]|息子|旦那|主人|大家|担任|担当|上司|同僚|先輩|友達|苦労|世話|馳走|愁傷|疲|何|業者|営業|人事|総務|ユーザー?|スタッフ|ママ|パパ|おば[あ]?|おじ[い]?|あか|たく|みな)$|[者屋員師士家医社校様]$/
const givenNameEnd =
  /[郎太介翔斗人也樹輝平真大希子美香奈菜花衣愛咲乃里恵音葵凛蓮陽結向海司吾悟輔助斗翼菜紀織穂帆央緒彦雄夫男之志史]$/

/** Given names in kana are short, and made of a few popular syllables. */
const kanaName =
  /^(?:はる|ゆう?|ゆい|そう|りく?|ひな|ひま|あお|あか|あや|さく?|みな?|みお|れん|こう|かな|めい|りん|ゆず|けん|つむ)[とたきまなかりらいこみほねぎお]$|^(?:ゆい|りく|みお|れん|めい|りん|そら)$|^(?:[ミユマサリナエア][ホキカナミリヤ]|ケン|ユウ|ハル|タク|ショウ|リョウ)[コタトヤ]?$/

/** The surname that a Japanese name starts with. */
export const surnameOf = (name: string, { surnames }: Lexicon): string | undefined =>
  [3, 2, 1].map((length) => name.slice(0, length)).find((start) => surnames.has(start))

function findJapanese({ text, voiceAt }: Reading, lexicon: Lexicon): Span[] {
  const hasSurname = (name: string): boolean => (surnameOf(name, lexicon)?.length ?? 0) > 1
  const isGiven = (name: string): boolean =>
    lexicon.givenNames.has(name) ||
    (name.length <= 3 && givenNameEnd.test(name) && !/^(?:[様調椅帽菓]子|[友恋知本大]人|写真)$/.test(name))
  // Chinese uses the same characters as Japanese, but no kana.
  const isChinese = ({ start, end }: Span): boolean => {
    const around = nearby(text, start, end)
    return !/[ぁ-ヺ]/.test(around + text.slice(start, end)) && /[一-龯]{6}，|，[一-龯]{6}|的/.test(around)
  }
  return [
    ...matchSpans(text, statedName, 'name'),
    ...matchSpans(
      text,
      withHonorific,
      'name',
      (name, start) => (voiceAt(start) === 'user' || hasSurname(name)) && !publicTopic.test(text.slice(start, start + 20)),
    ),
    ...matchSpans(
      text,
      afterRelation,
      'name',
      (name, start) =>
        hasSurname(name) ||
        isGiven(name) ||
        kanaName.test(name) ||
        /^[（(は]\d+[歳才]/.test(text.slice(start + name.length, start + name.length + 5)),
    ).map((span) => ({
      ...span,
      end:
        span.end - (/(?:先生|係長|主任|店長|先輩|部長|課長|社長|様|君)$/.exec(text.slice(span.start, span.end))?.[0].length ?? 0),
    })),
    ...matchSpans(text, standingAlone, 'name', (name) => {
      const given = name.slice(surnameOf(name, lexicon)?.length).trim()
      return hasSurname(name) && (given === '' || isGiven(given) || /\s/.test(name))
    }),
  ].filter(
    (span) =>
      !notJapaneseName.test(text.slice(span.start, span.end)) &&
      (!isChinese(span) || hasSurname(text.slice(span.start, span.end))),
  )
}

const arabicWord = '[\u0621-\u0652]{2,15}'
const arabicCue = new RegExp(
  `(?<![\u0621-\u064a])[ولب]?(?:(اسمي|إسمي|اسمه|اسمها|[يت]دعى|الاسم(?: الكامل)?:|مقدم الطلب:|التوقيع:|اسم ${arabicWord}:)|((?:ال|ل)(?:سيدة?|دكتورة?|[أا]ستاذة?|مهندسة?|آنسة)|د\\.|تحياتي،?|التحية،?)|${arabicRelative}|صديقي|صديقتي|مديري|مديرتي|زميلي|زميلتي|جاري|جارتي|صاحبي|صاحبتي|معلمت?ها?|باسم|معك|(?:ال|ل)(?:مدير|معلم|طالب|موظف|طفل)ة?|صاحب ال(?:بيت|شقة|عمل)|مولودت?ها?|قالت? لي|عزيزي|عزيزتي|أنا|مرحبا|يا)[ /،\\n]{1,3}(?:هو |ال(?:صغير|كبير|عزيز)ة? )?(?=(${arabicWord}(?: ${arabicWord}){0,3}))`,
  'g',
)
/** Common names that the library lacks. */
const arabicNames =
  setOf(`محمد أحمد احمد محمود علي عمر خالد يوسف حسن حسين إبراهيم ابراهيم مصطفى سعيد سامي طارق ياسر كريم ماجد فهد سلمان ناصر فيصل وليد هشام زياد رامي آدم حمزة بلال عمرو
  فاطمة عائشة مريم سارة ليلى نور هدى زينب خديجة سلمى ريم رنا دينا منى هند لينا ياسمين نورة أمل هبة رانيا جنى لمى دانة سعاد نادية
  بدر مشعل تركي سلطان نايف سعود راشد حمد أنس أيمن أسامة هاني عادل سمير نبيل مازن معاذ يزن تيم ليث زيد سيف مروان عمار حسام وائل شريف تامر عثمان يحيى
  أسماء إيمان آية شيماء دعاء سمر سحر رغد شهد لين ليان تالا جوري حلا فرح غادة عبير منال نجلاء وفاء حنان سميرة فوزية لطيفة حصة روان رهف يارا سلوى نهى لارا مها رشا ندى نجوى هالة بسمة أميرة ماهر نواف منصور صالح جمال عصام مهند أشرف إسماعيل باسل ثامر جابر حاتم حازم رائد رضا سالم سليمان صلاح عاصم عباس عدنان عماد غسان فادي فارس قاسم لؤي مجدي موسى نادر هيثم ياسين يونس`)
const notArabicName =
  /^(?:ال(?:ذي|تي|يوم|آن|عزيزة?|محترمة?|فاضلة?|كريمة?|صغيرة?|كبيرة?|مديرة?|رئيس|بالغة?|مالك)|في|من|على|عن|أن|إن|هو|هي|لا|ما|قال|قالت|لي)$/

/** A given name and a family name, such as “خالد الشمري”. */
const arabicFullName = new RegExp(`(?<![\u0621-\u064a])[ول]?(${arabicWord} ال[\u0621-\u064a]{3,10}ي)(?![\u0621-\u064a])`, 'dg')
const arabicAddressee = new RegExp(`(?:(?:رسالة|تهنئة|اعتذار|دعوة|هدية|قلت|أقول) (?:ل|إلى )| مع )(${arabicWord})`, 'dg')
/** Names that are also adjectives, as in “I am happy”. */
const arabicAdjective = /^(?:سعيد|جميل|كريم|جديد|حسن|صادق|عادل|راضي|طالب)ة?$/

function findArabic({ text, voiceAt }: Reading, { givenNames, surnames }: Lexicon): Span[] {
  const isKnown = (word: string): boolean =>
    [arabicNames, givenNames, surnames].some((names) => names.has(fold(word))) || /^(?:عبد|بن$|بنت$|أبو$)/.test(word)
  const introduced = Array.from(text.matchAll(arabicCue)).flatMap(
    ({ 0: cue, 1: stated, 2: titled, 3: following = '', index }): Span[] => {
      const all = following.split(' ')
      if ((cue.includes('أنا') && arabicAdjective.test(all[0] ?? '')) || (titled && publicTopic.test(nearby(text, index, index))))
        return []
      /** A stated name has two words. Otherwise an unknown word needs a title before it, an age after it, or the article of a family name. */
      const isPart = (word: string, at: number): boolean => {
        if (at === 0)
          return (
            !!stated ||
            (!!titled && !/^[يت]/.test(word)) ||
            (!/^(?:ال|[يتو]|كان|ص[اغ]|كبير|مريض|دائم|أيض)/.test(word) &&
              /^(?:و?عمرها?|عندها?|[يت]عاني|مصابة?)$/.test(all[1] ?? ''))
          )
        if (at === 1 && stated) return !/^(?:و|[أا]عمل|[أا]نا|عمر)/.test(word)
        return /^ال/.test(word) && (at < 2 || isKnown(all[at - 1] ?? ''))
      }
      const count = all.findIndex((word, at) => notArabicName.test(word) || !(isKnown(word) || isPart(word, at)))
      const name = all.slice(0, count < 0 ? undefined : count).join(' ')
      return name ? [{ kind: 'name', start: index + cue.length, end: index + cue.length + name.length }] : []
    },
  )
  // After a verb of speaking or writing, a listed name is the person addressed.
  const addressed = matchSpans(
    text,
    arabicAddressee,
    'name',
    (name, start) => arabicNames.has(fold(name)) && voiceAt(start) === 'user',
  )
  const isPrivate = (name: string, start: number): boolean =>
    arabicNames.has(fold(name.split(' ')[0] ?? '')) && voiceAt(start) === 'user' && !publicTopic.test(nearby(text, start, start))
  return [...introduced, ...addressed, ...matchSpans(text, arabicFullName, 'name', isPrivate)]
}

export const findUncasedNames = (reading: Reading, scan: Scan, lexicon: Lexicon): Span[] =>
  [
    ...(/[ぁ-ヺ一-龯]/.test(reading.text) ? scan('Japanese names', (part) => findJapanese(part, lexicon)) : []),
    ...(/[\u0621-\u064a]/.test(reading.text) ? scan('Arabic names', (part) => findArabic(part, lexicon)) : []),
  ].filter(({ start }) => !reading.isFiction(start))
