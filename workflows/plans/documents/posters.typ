// A poster, a one-page summary or a link preview image. notices.py supplies the texts in sys.inputs.said.
#let said = json(bytes(sys.inputs.said))
#let brand = rgb("#0f5c62")
#set document(title: said.title.replace("\u{200b}", ""))
#set text(font: "Sarabun", lang: "th", size: 12pt, top-edge: 1em, bottom-edge: -0.3em)
#set par(leading: 0.25em, spacing: 0.6em)

// Each Thai word is enclosed in U+200B, and is not broken.
#let kept(words) = for (at, part) in words.split("\u{200b}").enumerate() { if calc.odd(at) { box(part) } else { part } }
#let headline = kept(said.headline.replace(" ", "\n", count: 1))
#let qr(width) = image(bytes(said.qr), format: "png", scaling: "pixelated", width: width)
#let parts = for (heading, is-labelled, cells) in said.parts {
  block(above: 1.2em, text(1.2em, brand, weight: "bold", heading))
  let columns = if is-labelled { (1fr, 3fr) } else { (3fr, 2fr) }
  table(columns: columns, stroke: (x: none, y: 0.4pt + luma(190)), inset: 4pt, ..cells.map(kept))
}
// Scales down content that is too long for the page.
#let fitted(body) = layout(room => {
  let whole = block(width: room.width, breakable: false, body)
  let height = measure(whole).height
  let share = calc.min(1, room.height / height)
  place(top + left, scale(share * 100%, origin: top, block(height: height, whole)))
})

#if said.kind == "preview" {
  set text(white)
  page(width: 600pt, height: 315pt, margin: 36pt, fill: brand, fitted({
    set align(center)
    par(text(21pt, kept(said.title)))
    block(above: 22pt, below: 22pt, text(34pt, weight: "bold", headline))
    par(text(19pt, said.invitation))
  }))
} else if said.kind == "poster" {
  page(paper: "a4", margin: 16mm, fitted({
    align(center, {
      par(text(20pt, kept(said.title)))
      par(text(32pt, brand, weight: "bold", headline))
      par(text(18pt, said.invitation))
      qr(105mm)
      par(text(18pt, weight: "bold", said.scan))
      par(text(15pt, said.address))
    })
    text(14pt, parts)
  }))
} else {
  page(paper: "a4", margin: 18mm, fitted({
    grid(columns: (1fr, auto), column-gutter: 6mm, {
      par(text(14pt, kept(said.title)))
      par(text(21pt, brand, weight: "bold", headline))
      par(said.invitation)
      par(said.scan + linebreak() + said.address)
    }, qr(42mm))
    parts
  }))
}
