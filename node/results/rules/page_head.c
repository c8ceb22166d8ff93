#include "node/results/rules/page_head.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"

void
page_head(struct page *page, const char *title)
{
    page_html(page,
              "<!DOCTYPE html>\n<html lang=\"%s\">\n<meta charset=\"UTF-8\">\n"
              "<meta http-equiv=X-UA-Compatible content=\"IE=edge\">\n"
              "<meta name=viewport content=\"width=device-width,initial-scale=1\">\n"
              "<title>%s</title>\n",
              words_english() ? "en" : "zh-CN", title);
}

void
page_head_standalone(struct page *page, const char *title, const char *style)
{
    page_head(page, title);
    page_html(page,
              "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
              "style-src 'unsafe-inline'\">\n");
    page_style(page, style);
}

void
page_style(struct page *page, const char *name)
{
    char path[64];
    snprintf(path, sizeof path, "paper/styles/%s.css", name);
    const struct embedded_file *file = embedded_find(path);
    assert(file != NULL);
    page_html(page, "<style>\n");
    page_markup(page, (const char *)file->data.bytes);
    page_html(page, "</style>\n");
}
