/** The texts that VIVIM adds on a phone, in the language in which the link was made. */
import type { fileLanguages } from '../../contract/social/share-file.ts'

export type Language = (typeof fileLanguages)[number]

const en = {
  length: (count: number) => (count === 1 ? '1 message' : `${count} messages`),
  shareHint: 'Tap “Show Full Message” to read it. Swipe this message to reply.',
  keeps: 'A note from VIVIM: messages here disappear only on your phone. VIVIM keeps what it receives.',
  approve: 'Approve this phone in VIVIM on your computer. It shows the code {code}.',
  welcome:
    'This phone is connected. Send a share link or text here to add it to your library. To answer a notification, swipe it and reply.',
  added: 'Added to your library. Messages: {count}.',
  adding: 'VIVIM is adding it to your library.',
  answered: 'Your answer is on its way.',
  failed: 'That did not work. {reason}',
  textOnly: 'This chat takes only new links and text. Use your computer for anything else.',
  nothingToAnswer:
    'There is nothing to answer here. Reply to a notification, or send text without a quote to add it to your library.',
  publicPost: 'That post is public, so answer it on your computer.',
  chat: 'New message',
  reply: 'New reply',
  post: 'New post',
  chatFrom: 'Message from {name}',
  replyFrom: 'Reply from {name}',
  postFrom: 'Post from {name}',
}

export const texts: Record<Language, typeof en> = {
  en,
  de: {
    length: (count: number) => (count === 1 ? '1 Nachricht' : `${count} Nachrichten`),
    shareHint: 'Tippe zum Lesen auf „Ganze Nachricht anzeigen“. Wische über diese Nachricht, um zu antworten.',
    keeps: 'Hinweis von VIVIM: Nachrichten verschwinden hier nur auf deinem Handy. VIVIM behält, was es empfängt.',
    approve: 'Bestätige dieses Handy in VIVIM auf deinem Computer. Dort steht der Code {code}.',
    welcome:
      'Dieses Handy ist verbunden. Sende einen Freigabelink oder Text hierher, um ihn in deine Bibliothek aufzunehmen. Wische über eine Benachrichtigung, um darauf zu antworten.',
    added: 'In deine Bibliothek aufgenommen. Nachrichten: {count}.',
    adding: 'VIVIM nimmt es gerade in deine Bibliothek auf.',
    answered: 'Deine Antwort ist unterwegs.',
    failed: 'Das hat nicht geklappt. {reason}',
    textOnly: 'Dieser Chat nimmt nur neue Links und Text an. Nutze für alles andere deinen Computer.',
    nothingToAnswer:
      'Hier gibt es nichts zu beantworten. Antworte auf eine Benachrichtigung oder sende Text ohne Zitat, um ihn in deine Bibliothek aufzunehmen.',
    publicPost: 'Dieser Beitrag ist öffentlich. Antworte darauf an deinem Computer.',
    chat: 'Neue Nachricht',
    reply: 'Neue Antwort',
    post: 'Neuer Beitrag',
    chatFrom: 'Nachricht von {name}',
    replyFrom: 'Antwort von {name}',
    postFrom: 'Beitrag von {name}',
  },
  es: {
    length: (count: number) => (count === 1 ? '1 mensaje' : `${count} mensajes`),
    shareHint: 'Toca «Mostrar mensaje completo» para leerlo. Desliza este mensaje para responder.',
    keeps: 'Aviso de VIVIM: aquí los mensajes solo desaparecen en tu teléfono. VIVIM conserva lo que recibe.',
    approve: 'Aprueba este teléfono en VIVIM en tu ordenador. Allí aparece el código {code}.',
    welcome:
      'Este teléfono está conectado. Envía aquí un enlace compartido o un texto para añadirlo a tu biblioteca. Para contestar a una notificación, deslízala y responde.',
    added: 'Añadido a tu biblioteca. Mensajes: {count}.',
    adding: 'VIVIM lo está añadiendo a tu biblioteca.',
    answered: 'Tu respuesta está en camino.',
    failed: 'No ha funcionado. {reason}',
    textOnly: 'Este chat solo acepta enlaces y textos nuevos. Usa tu ordenador para lo demás.',
    nothingToAnswer:
      'Aquí no hay nada que contestar. Responde a una notificación, o envía un texto sin cita para añadirlo a tu biblioteca.',
    publicPost: 'Esa publicación es pública, así que respóndela en tu ordenador.',
    chat: 'Mensaje nuevo',
    reply: 'Respuesta nueva',
    post: 'Publicación nueva',
    chatFrom: 'Mensaje de {name}',
    replyFrom: 'Respuesta de {name}',
    postFrom: 'Publicación de {name}',
  },
  ar: {
    // The apps have no Arabic text for this button.
    length: (count: number) => `عدد الرسائل: ${count}`,
    shareHint: 'اضغط على «Show Full Message» لقراءتها. اسحب هذه الرسالة للرد.',
    keeps: 'ملاحظة من VIVIM: تختفي الرسائل هنا من هاتفك فقط. يحتفظ VIVIM بما يستلمه.',
    approve: 'وافق على هذا الهاتف في VIVIM على حاسوبك. يظهر هناك الرمز {code}.',
    welcome: 'هذا الهاتف متصل. أرسل هنا رابط مشاركة أو نصًا لإضافته إلى مكتبتك. للرد على إشعار، اسحبه واكتب ردك.',
    added: 'أُضيف إلى مكتبتك. الرسائل: {count}.',
    adding: 'يضيفه VIVIM الآن إلى مكتبتك.',
    answered: 'ردك في الطريق.',
    failed: 'لم ينجح ذلك. {reason}',
    textOnly: 'تقبل هذه الدردشة الروابط والنصوص الجديدة فقط. استخدم حاسوبك لما سوى ذلك.',
    nothingToAnswer: 'لا يوجد هنا ما يُرد عليه. رد على إشعار، أو أرسل نصًا بلا اقتباس لإضافته إلى مكتبتك.',
    publicPost: 'هذا المنشور عام، فرد عليه من حاسوبك.',
    chat: 'رسالة جديدة',
    reply: 'رد جديد',
    post: 'منشور جديد',
    chatFrom: 'رسالة من {name}',
    replyFrom: 'رد من {name}',
    postFrom: 'منشور من {name}',
  },
  ja: {
    length: (count: number) => `${count}件のメッセージ`,
    shareHint: '「メッセージ全体を表示」をタップすると読めます。返信するにはこのメッセージをスワイプしてください。',
    keeps:
      'VIVIM からのお知らせ: ここのメッセージが消えるのはあなたのスマートフォン上だけです。VIVIM は受信した内容を保存します。',
    approve: 'パソコンの VIVIM でこのスマートフォンを承認してください。コード {code} が表示されます。',
    welcome:
      'このスマートフォンは接続されました。共有リンクやテキストをここに送るとライブラリに追加されます。通知に答えるには、スワイプして返信してください。',
    added: 'ライブラリに追加しました。メッセージ数: {count}。',
    adding: 'ライブラリに追加しています。',
    answered: '返信を送信しています。',
    failed: 'うまくいきませんでした。{reason}',
    textOnly: 'このチャットで受け付けるのは新しいリンクとテキストだけです。それ以外はパソコンを使ってください。',
    nothingToAnswer:
      'ここには返信できるものがありません。通知に返信するか、引用なしでテキストを送ってライブラリに追加してください。',
    publicPost: 'この投稿は公開されているため、パソコンから返信してください。',
    chat: '新しいメッセージ',
    reply: '新しい返信',
    post: '新しい投稿',
    chatFrom: '{name} さんからのメッセージ',
    replyFrom: '{name} さんからの返信',
    postFrom: '{name} さんの投稿',
  },
}
