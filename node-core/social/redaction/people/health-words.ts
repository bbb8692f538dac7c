/** Words for conditions, treatments and money, in English, German, Spanish, French, Japanese and Arabic. */
import { anyOf } from '../detect/spans.ts'

const listOf = (list: string): string => anyOf(list).replaceAll('~', '[ -]')
const whole = (list: string): string => `(?<![a-zà-ÿ])${listOf(list)}(?![a-zà-ÿ])`

/** These count anywhere in a word, which covers compounds, inflections and most of the Latin vocabulary. */
const stems = listOf(`
  itis\\b (?<!acad|boh)a?emia\\b opathy plasia terol\\b cillin mycin cycline? isone\\b asone\\b oxaban odone\\b idone\\b dipine? wheez diab[eéè]t asthma epilep épilep autis[mt] depressi[ov] depresi[oó]n dépressi[fov] bipola s?chizophr esquizofr psychos[ie] anorexi b(?:ou|u)limi d[iy]sle[xg] l[eé]gasthen d[eé]men[ctz] alzheimer
  parkinson s[ck]l[eé]ros endometrios endométrios fibromy?i?alg migr[aä][iîñn] leu[ckz][aäeé]{1,2}mi lymphom m[eé]lanom [ck]ar[cz]inom sarcom metasta tumou?r tumeur krebs(?!e) c[oeé]{1,2}lia[cq] zöliak celiaqu
  arthr[io][ts] artr[io][ts] osteopor ostéopor h[iy]pertens h[iy]p(?:o|er)th?[iy]ro schilddrüs thyro[iï]d tiroid hashimoto psoria ec[zx][eé]ma ekzem neurodermit allergi alergi alérgic anaphyla pneumoni neumon
  infar[ck]t schlaganf bluthochdr bandscheibenv entzündung störung(?<=(?:angst|ess|schlaf|panik|zwangs|belastungs|keits)störung) s[iy]ndrom schwanger fehlgeburt embaraz grossesse miscarr pregnan infertil
  chemother quimioter chimioth dialys diálisis insulin antidepress antidépress ibuprofen metformin methylphenid méthylphénid metilfenid thyroxin tiroxin salbutamol amoxicil prednis warfarin sertralin
  oxetin italopram afaxin bupropion azepam azolam tiapin lamotrigin levetiracetam valproa gabapent pregabal triptan statin(?!g) sartan prazol(?=e?\\b) glutid olol\\b [aio]pril\\b(?<!april) [ziu]mab\\b ectom[yií] ektomie oscop[yi]
  suicid suizid alcoholi[cs] alkoholi(?:ker|sm) alcooli[qs] hepatit hépatit herpes chlamyd syphil insomni scolios skolios apn[oeé]{1,2}[ae]\\b arrhythm fibrillat vorhofflimm panikatta`)
const conditions = whole(`
  disease(?<=['’]s?~disease) (?:ms|pots|eds|cfs|als|tb|odd)(?<=\\b(?:have|has|with)~\\w{2,4})(?=[.,]|~and) c[aá]ncer adhd adhs tdah ocd ptsd ptbs bpd copd pcos ibs hiv vih ivf ckd gerd avc ictus asma lupus crohn(?:['’]?s)? covid long~covid anxiety ansiedad anxiété burn-?out depressed
  seizures? convulsion(?:e?s)? (?:a|mini)~stroke heart~(?:attack|failure|condition|disease|murmur) (?:high~)?blood~(?:pressure|sugar) cholesterol colesterol panic~attacks? (?:eating|personality|sleep|mood|stress|spectrum|processing|use|panic|bleeding|genetic)~disorder (?:iron|b12|vitamin~[a-z\\d]+)~deficiency (?:knee|hip|back|heart|brain|spinal|bypass|shoulder)~(?:surgery|replacement|injury) broken~(?:arm|leg|wrist|ankle|hip|ribs?) psa(?=~(?:level|came|is|was|test)) sciatica tinnitus glaucoma cataracts? cirrhosis sepsis aneurysm embolism thrombosis shingles tourette['’]?s? asperger['’]?s? stutter speech~delay learning~disabilit(?:y|ies) bed-?wetting wets~the~bed gender~dysphoria obes(?:e|ity) std sti hpv sickle~cell ha?emophilia fibroids? cysts? polyps? mammogram radiotherapy palliative hospice
  (?:kidney|liver|lung|lyme)~(?:disease|failure|stones?) (?:herniated|slipped)~dis[ck] chronic~[a-z]+ cerebral~palsy cystic~fibrosis concussion hernia gout ulcers? abortion aborto enceinte fausse~couche
  self-harm addict(?:ed|ion) rehab sober relapsed? overdose disability chemo transplant pacemaker inhaler epipen biopsy hysterectomy erectile~dysfunction incontinen(?:t|ce) menopause hba1c a1c
  ritalin adderall concerta vyvanse elvanse medikinet prozac zoloft lexapro xanax lithium(?!.(?:ion|batt)) ozempic wegovy humira keppra ventolin methotrexate tamoxifen
  fever fieber fiebre fièvre rash ausschlag (?:ear|chest|kidney|urinary|yeast)~infections? otite bronchi(?:ol)?ite`)
const uncased = listOf(`
  糖尿病 うつ病? 鬱病? 喘息 ぜんそく てんかん 癌 [乳胃肺腸]がん 認知症 [一-龯ァ-ヺー]{2,8}(?:障害|症候群) 自閉症 統合失調症 高血圧 白血病 アトピー [一-龯ァ-ヺー]{0,6}アレルギー 妊娠 流産 不妊 脳梗塞 心筋梗塞 不眠症 透析 抗がん剤 インスリン
  سكري سرطان اكتئاب ربو صرع توحد ضغط~الدم زهايمر حساسية إجهاض [أإا]نسولين فرط~الحركة الغدة~الدرقية فقر~الدم جلطة فشل~كلوي التهاب القلق نوبات~هلع`)
export const healthTerm = new RegExp(`${stems}|${conditions}|${uncased}`, 'gi')

/** Words that announce a condition or a drug, which may be in no list. */
export const healthCue = new RegExp(
  `${whole(`
    diagnosed(?:~(?:me|him|her))?~(?:with|as) diagnosis(?:~of|~is|:) found~out~(?:that~)?(?:i|he|she)~ha(?:ve|s)(?!~(?:to|an?|been|no)\\b) (?:a|his|her|my)~(?:history|case)~of(?=~[a-z]+(?:sis|ia|ism)\\b) recovering~from allergic~to suffer(?:s|ing)?~from tested~positive~for (?:treated|treatment|surgery|medication|therapy|hospitali[sz]ed)~for prescribed(?:~(?:me|him|her))?
    leidet?~(?:an|unter) diagnose:? diagnosticad[oa]~(?:de|con) diagnosticaron diagnóstico(?:~de|:) padece padezco sufr[eo]~de recetaron operad[oa]~de diagnostiquée?(?:~avec)? souffre~d[e'’u]? atteinte?~d[e'’u]? opérée?~d[e'’u]?`)} ?|(?:[أاتي]عاني من|مصابة? ب|تشخيص\\S{0,3} (?:\\S{2,8} )?ب)|(?:\\b(?:put (?:me|him|her) on|s?he(?:['’]s| is) (?:now )?(?:on|taking)|s?he takes) (?!\\w+day\\b|holiday|linkedin|facebook|instagram|windows|spanish|french|english|german)(?<drug>[a-z]{5,20}))|(?<after>diagnostiziert|verschrieben|と診断|を服用|を患)| \\d{1,4}(?:[.,]\\d)? ?(?:mg|mcg|µg)\\b(?<=(?<dosed>[a-zà-ÿ]{5,25}) [\\d.,]+ ?[mcµg]+)`,
  'gi',
)

export const moneyTerm = new RegExp(
  `${whole(`
    salary wages? borrowed lent credit~(?:score|cards?) makes?(?=~(?:about~|around~|only~)?(?:[$£€]|\\d\\d+k|\\d+,?\\d{3})) laid~off severance budget(?=.{0,20}month) income earn(?:s|ed|ing)? take-home paid~(?=.{0,20}(?:year|month|hour)) debts? owes? owed loans? mortgage savings saved(?=~(?:up~|about~)?(?:[$£€]|\\d+(?:k|,\\d{3}))) overdra(?:ft|wn) pension 401k inherit(?:ed|ance) net~worth
    alimony child~support arrears bonus rent balance benefits rente verdien(?:e|t|en) lohn erspart\\w* gespart geerbt unterhalt dispo netto brutto
    sueldo salario gan[oa] cobr[oa] ingresos deudas? deb[oe] hipoteca préstamo ahorr\\w+ pensión alquiler salaire gagne revenus? dettes? dois prêt crédit épargne économies retraite loyer découvert hérité`)}|gehalt|einkommen|schulden|kredit|miete\\b|年収|月収|給料|手取り|借金|ローン|貯金|年金|家賃|راتب|دخلي|ديون|قرض|مدخرات|إيجار`,
  'gi',
)
const currency =
  '(?:[$£€¥₹]|usd|eur(?:os?)?|gbp|chf|dollars?|pounds?|quid|bucks|francs?|pesos|dólares|円|ريال|درهم|جنيه|دينار|دولار)'
const figure = String.raw`\d{1,9}(?:[.,'\u202f ]\d{3}){0,3}(?:[.,]\d\d?)?`
export const amount = new RegExp(
  String.raw`[$£€¥₹] ?${figure}(?:[km]\b| million)?|(?<![\d.,])${figure} ?(?:(?:k|mil|万|[أآ]لا?ف) ?)?${currency}|(?<![\d.,])(?!401k)\d{1,3}(?:k\b|万|[,.]\d00\b)|\d{3}\b(?<=credit score (?:is |of |was )?\d{3})`,
  'gi',
)
/** Trouble with money that needs no figure. */
export const hardship = new RegExp(
  `${whole(`
    bankrupt(?:cy)? foreclosure bailiffs? debt~collectors? in~debt (?:\\w{1,6}~(?:months?|weeks?)~)?behind~on~(?:my~|our~|the~)?(?:rent|mortgage|payments) food~stamps universal~credit payday~loans? defaulted
    (?:privat)?insolvenz bürgergeld (?:lohn|konto)?pfändung überschuldet en~paro desahucio embargad[oa] surendett\\w+ rsa(?<=(?:au|le)~rsa) au~chômage`)}|自己破産|生活保護|إفلاس`,
  'gi',
)
